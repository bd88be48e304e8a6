// Content: the bytes of a file. Servers reserve large files, so holes take no memory.
#ifndef STAMPEDE_HOSTED_INTERNAL_CONTENT_H_
#define STAMPEDE_HOSTED_INTERNAL_CONTENT_H_

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>

namespace stampede::hosted::internal {

class Content {
 public:
  static constexpr std::uint64_t kBlockSize = 4'096;

  std::uint64_t size() const { return size_; }
  // What is no hole, by offset.
  const std::map<std::uint64_t, std::string>& extents() const { return extents_; }
  // The ends of the reserved ranges, by their beginnings. They may lie beyond size().
  const std::map<std::uint64_t, std::uint64_t>& reserved() const { return reserved_; }
  // The bytes that it takes on the disk.
  std::uint64_t Used() const;
  // Whether a write of this range needs no new room. Any byte beyond size() does, unless it is
  // reserved: a real file's last block may end there.
  bool HasRoom(std::uint64_t begin, std::uint64_t end) const;

  std::string Read(std::uint64_t offset, std::uint64_t most) const;
  // Returns the number of bytes that there were.
  std::size_t Read(std::uint64_t offset, std::span<char> bytes) const;
  void Write(std::uint64_t offset, std::string_view bytes);
  // The file grows by a hole, unless it `reserves`.
  void Resize(std::uint64_t size, bool reserves);
  void Reserve(std::uint64_t begin, std::uint64_t end);

 private:
  std::uint64_t size_ = 0;
  std::map<std::uint64_t, std::string> extents_;
  std::map<std::uint64_t, std::uint64_t> reserved_;
};

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_INTERNAL_CONTENT_H_
