// Log: a file of lines, each with a checksum. Any error of the disk ends the program.
#ifndef STAMPEDE_EXAMPLES_ASIO_STORE_LOG_H_
#define STAMPEDE_EXAMPLES_ASIO_STORE_LOG_H_

#include <cstddef>
#include <string>
#include <vector>

namespace store {

class Log {
 public:
  // Reads the log in `folder`, up to a torn tail. Its entries are durable afterwards.
  explicit Log(const std::string& folder);
  Log(const Log&) = delete;
  Log& operator=(const Log&) = delete;
  ~Log();

  std::size_t size() const { return entries_.size(); }
  const std::string& operator[](std::size_t place) const { return entries_[place]; }

  // The entry is durable when this returns.
  void Append(std::string entry);

 private:
  void Rewrite(const std::string& folder, const std::string& bytes);

  std::vector<std::string> entries_;
  int file_ = -1;
};

}  // namespace store

#endif  // STAMPEDE_EXAMPLES_ASIO_STORE_LOG_H_
