// Compresses and decompresses text with gzip or Zstandard.
#ifndef STAMPEDE_REPLAY_COMPRESSION_H_
#define STAMPEDE_REPLAY_COMPRESSION_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace stampede {

enum class Compression : std::uint8_t { kNone, kGzip, kZstandard };

// The compression that the file's extension selects: .gz or .zst.
Compression CompressionOf(std::string_view path);
// The path without .gz or .zst.
std::string_view WithoutCompression(std::string_view path);

// Decompresses `bytes` if they begin like gzip or Zstandard data; else returns them unchanged.
// Returns an error if decompression yields more than `most` bytes, or if the data is truncated,
// damaged, an archive or in another compression format.
absl::StatusOr<std::string> Decompress(std::string bytes, std::size_t most);

// A streaming compressor.
class Compressor {
 public:
  virtual ~Compressor() = default;
  // Compresses `text` and appends the output that is ready to `out`.
  virtual void Add(std::string_view text, std::string& out) = 0;
  // Appends the remaining output. Add() must not be called afterwards.
  virtual void Finish(std::string& out) = 0;
};

// REQUIRES: not kNone.
std::unique_ptr<Compressor> NewCompressor(Compression compression);

// Compresses a whole text at once. REQUIRES: not kNone.
std::string Compress(std::string_view text, Compression compression);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_COMPRESSION_H_
