// A file that is written as a stream, such as a trace.
#ifndef STAMPEDE_HUNT_FILES_OUTPUT_FILE_H_
#define STAMPEDE_HUNT_FILES_OUTPUT_FILE_H_

#include <cstdint>
#include <memory>
#include <ostream>
#include <string>

#include "absl/status/status.h"

namespace stampede {

// The file is compressed if its name ends in .gz or .zst. The path keeps its old contents until
// Close(); see NewFile.
class OutputFile {
 public:
  // What happens to the file if the object is destroyed without Close().
  enum class Unclosed : std::uint8_t { kIsKept, kIsDropped };

  explicit OutputFile(Unclosed unclosed = Unclosed::kIsKept);
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;
  ~OutputFile();

  // Fails if the file cannot be written or its folder does not exist.
  absl::Status Open(const std::string& path);
  // Null until a file was opened.
  std::ostream* stream();
  // Flushes and commits the file. If any write failed, returns an error that names the file.
  absl::Status Close();

 private:
  class Buffer;

  const Unclosed unclosed_;
  std::unique_ptr<Buffer> buffer_;
  std::ostream stream_{nullptr};
};

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FILES_OUTPUT_FILE_H_
