// The numbers and strings that all binary formats are made of: wire, log and record.
#ifndef STAMPEDE_CORE_WIRE_BYTES_H_
#define STAMPEDE_CORE_WIRE_BYTES_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "stampede/core/values/node_id.h"

namespace stampede {

class Service;

// As a version (core/versions.h): no field is left out.
inline constexpr std::uint32_t kEveryVersion = ~std::uint32_t{0};

// Appends to a string. Fields that came after `version` are left out.
class WireWriter {
 public:
  explicit WireWriter(std::string& bytes, std::uint32_t version = kEveryVersion)
      : bytes_(bytes), version_(version) {}

  // Seven bits in each byte, the lowest first.
  void Unsigned(std::uint64_t value) {
    for (; value >= 0x80; value >>= 7) bytes_ += static_cast<char>(value | 0x80);
    bytes_ += static_cast<char>(value);
  }
  // The sign is the lowest bit, so that small negative numbers are short.
  void Signed(std::int64_t value) {
    Unsigned(static_cast<std::uint64_t>(value) << 1 ^ (value < 0 ? ~std::uint64_t{0} : 0));
  }
  // The lowest `width` bytes, the lowest first.
  void Fixed(std::uint64_t value, int width = 8) {
    for (int i = 0; i < width; ++i) bytes_ += static_cast<char>(value >> 8 * i);
  }
  void Node(NodeId node) {
    Unsigned(std::uint64_t{node.index()} << 1 | (node.is_client() ? 1 : 0));
  }
  void String(std::string_view value) {
    Unsigned(value.size());
    bytes_ += value;
  }

  std::size_t size() const { return bytes_.size(); }
  std::uint32_t version() const { return version_; }

 private:
  std::string& bytes_;
  std::uint32_t version_;
};

// What a reader knows of the cluster.
struct WireScene {
  std::uint16_t replicas = 64;  // no value may name a node beyond these
  std::uint16_t clients = 0x8000;
  std::span<const Service* const> services = {};  // one of each kind that may be read
  std::uint32_t version = kEveryVersion;          // of the writer; later fields get their defaults
};

// Reads bytes that anybody may have written. After the first error every read gives zero.
class WireReader {
 public:
  explicit WireReader(std::string_view bytes, const WireScene& scene = {})
      : rest_(bytes), scene_(scene) {}

  std::uint64_t Unsigned(std::uint64_t most = ~std::uint64_t{0}) {
    std::uint64_t value = 0;
    for (int shift = 0;; shift += 7) {
      if (rest_.empty()) return Fail();
      const auto byte = static_cast<unsigned char>(rest_.front());
      if (shift == 63 && byte > 1) return Fail();
      rest_.remove_prefix(1);
      value |= std::uint64_t{byte & 0x7Fu} << shift;
      if (byte < 0x80) return value <= most ? value : Fail();
    }
  }
  std::int64_t Signed() {
    const std::uint64_t bits = Unsigned();
    return static_cast<std::int64_t>(bits >> 1 ^ (0 - (bits & 1)));
  }
  std::uint64_t Fixed(int width = 8) {
    std::uint64_t value = 0;
    int shift = -8;
    for (const char byte : Take(static_cast<std::size_t>(width)))
      value |= std::uint64_t{static_cast<unsigned char>(byte)} << (shift += 8);
    return value;
  }
  NodeId Node() {
    const std::uint64_t code = Unsigned(0xFFFF);
    const auto index = static_cast<std::uint16_t>(code >> 1);
    const bool is_client = (code & 1) != 0;
    if (index < (is_client ? scene_.clients : scene_.replicas))
      return is_client ? NodeId::Client(index) : NodeId::Replica(index);
    Fail();
    return {};
  }
  // The number of elements that follow. Each takes a byte at least.
  std::size_t Count() {
    const std::uint64_t count = Unsigned();
    return count <= rest_.size() ? count : Fail();
  }
  // A view into the bytes.
  std::string_view String() { return Take(Count()); }

  // Around the elements of a container: a type may contain itself, and the stack is finite.
  void Enter() {
    if (++depth_ > kMostDepth) Fail();
  }
  void Leave() { --depth_; }

  std::uint64_t Fail() {
    ok_ = false;
    rest_ = {};
    return 0;
  }
  bool ok() const { return ok_; }
  // Whether all bytes were read without an error.
  bool done() const { return ok_ && rest_.empty(); }
  std::string_view rest() const { return rest_; }
  const WireScene& scene() const { return scene_; }

 private:
  static constexpr int kMostDepth = 200;

  std::string_view Take(std::size_t size) {
    if (size > rest_.size()) size = Fail();
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }

  std::string_view rest_;
  WireScene scene_;
  int depth_ = 0;
  bool ok_ = true;
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_WIRE_BYTES_H_
