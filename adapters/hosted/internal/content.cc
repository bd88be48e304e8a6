#include "stampede/hosted/internal/content.h"

#include <algorithm>
#include <iterator>

namespace stampede::hosted::internal {
namespace {

// The last entry at or before the key; else the first.
template <class Map>
auto EntryAround(Map& map, std::uint64_t key) {
  const auto after = map.upper_bound(key);
  return after == map.begin() ? after : std::prev(after);
}

std::uint64_t EndOfBlock(std::uint64_t offset) {
  return (offset + Content::kBlockSize - 1) / Content::kBlockSize * Content::kBlockSize;
}

}  // namespace

std::uint64_t Content::Used() const {
  Content all;
  all.reserved_ = reserved_;
  for (const auto& [begin, bytes] : extents_)
    all.Reserve(begin - begin % kBlockSize, EndOfBlock(begin + bytes.size()));
  std::uint64_t used = 0;
  for (const auto& [begin, end] : all.reserved_) used += end - begin;
  return used;
}

bool Content::HasRoom(std::uint64_t begin, std::uint64_t end) const {
  while (begin < end) {
    std::uint64_t next = begin;
    if (const auto range = EntryAround(reserved_, begin);
        range != reserved_.end() && range->first <= begin)
      next = std::max(next, range->second);
    const std::uint64_t last_of_block = begin | (kBlockSize - 1);
    if (const auto extent = EntryAround(extents_, last_of_block);
        extent != extents_.end() && extent->first <= last_of_block)
      next = std::max(next, std::min(size_, EndOfBlock(extent->first + extent->second.size())));
    if (next == begin) return false;
    begin = next;
  }
  return true;
}

std::size_t Content::Read(std::uint64_t offset, std::span<char> bytes) const {
  if (offset >= size_) return 0;
  bytes = bytes.first(std::min<std::uint64_t>(bytes.size(), size_ - offset));
  std::ranges::fill(bytes, 0);
  for (auto extent = EntryAround(extents_, offset);
       extent != extents_.end() && extent->first < offset + bytes.size(); ++extent) {
    const std::uint64_t from = std::max(extent->first, offset);
    if (from < extent->first + extent->second.size())
      extent->second.copy(&bytes[from - offset], bytes.size() - (from - offset),
                          from - extent->first);
  }
  return bytes.size();
}
std::string Content::Read(std::uint64_t offset, std::uint64_t most) const {
  std::string bytes(std::min(most, size_ - std::min(offset, size_)), 0);
  Read(offset, bytes);
  return bytes;
}

// A gap of less than a block is no hole. Extents that meet stay apart, or a file that is written
// backwards would be copied again and again.
void Content::Write(std::uint64_t offset, std::string_view bytes) {
  while (!bytes.empty()) {
    const auto next = extents_.upper_bound(offset);
    auto extent = EntryAround(extents_, offset);
    if (extent == next || offset >= extent->first + extent->second.size() + kBlockSize)
      extent = extents_.try_emplace(offset < kBlockSize ? 0 : offset).first;
    const std::string_view part =
        bytes.substr(0, next == extents_.end() ? bytes.size() : next->first - offset);
    std::string& stored = extent->second;
    stored.resize(std::max<std::uint64_t>(stored.size(), offset - extent->first));
    stored.replace(offset - extent->first, part.size(), part);
    bytes.remove_prefix(part.size());
    offset += part.size();
    size_ = std::max(size_, offset);
  }
}

void Content::Resize(std::uint64_t size, bool reserves) {
  constexpr std::uint64_t kMostZeros = 1 << 20;
  if (size <= size_) {
    extents_.erase(extents_.lower_bound(size), extents_.end());
    reserved_.erase(reserved_.lower_bound(size), reserved_.end());
    if (const auto last = extents_.rbegin(); last != extents_.rend())
      last->second.resize(std::min<std::uint64_t>(last->second.size(), size - last->first));
    if (const auto last = reserved_.rbegin(); last != reserved_.rend())
      last->second = std::min(last->second, size);
  } else if (reserves && size - size_ <= kMostZeros) {
    Write(size_, std::string(size - size_, 0));
  } else if (reserves) {
    Reserve(size_, size);
  }
  size_ = size;
}

void Content::Reserve(std::uint64_t begin, std::uint64_t end) {
  for (auto range = EntryAround(reserved_, begin);
       range != reserved_.end() && range->first <= end;) {
    if (range->second < begin) {
      ++range;
      continue;
    }
    begin = std::min(begin, range->first);
    end = std::max(end, range->second);
    range = reserved_.erase(range);
  }
  reserved_[begin] = end;
}

}  // namespace stampede::hosted::internal
