// Serializes numbers and strings, for hosted code that has no wire format of its own.
//
//   env.Send(0, "Stored", Pack(place, command));
//   Unpack(message.bytes, place, command);
//
// A function that takes either a Writer or a Reader can both write and read a library's type:
//
//   template <class Archive>
//   void Carry(Archive& archive, Entry& entry) { archive(entry.term, entry.data); }
#ifndef STAMPEDE_HOSTED_TEXT_H_
#define STAMPEDE_HOSTED_TEXT_H_

#include <charconv>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "stampede/hosted/heap.h"

namespace stampede::hosted {

// A C library's buffer type: a pointer `base` and a length `len`.
template <class T>
concept Buffer = requires(T& buffer) {
  requires std::is_pointer_v<decltype(buffer.base)>;
  buffer.len = 0;
};
template <Buffer B>
std::string_view View(const B& buffer) {
  return {static_cast<const char*>(buffer.base), buffer.len};
}
// Returns a buffer with a copy of `bytes`, allocated on the node's heap.
template <Buffer B>
B NewBuffer(std::string_view bytes) {
  B buffer{};
  buffer.base = static_cast<decltype(buffer.base)>(Heap::Allocate(bytes.size() + 1));
  buffer.len = bytes.size();
  std::memcpy(buffer.base, bytes.data(), bytes.size());
  return buffer;
}

namespace internal {

// Calls use(members...) for a C struct of two to seven numbers.
template <class T, class F>
void WithMembers(T& s, F&& use) {
  if constexpr (requires { T{{}, {}, {}, {}, {}, {}, {}}; }) {
    auto& [a, b, c, d, e, f, g] = s;
    use(a, b, c, d, e, f, g);
  } else if constexpr (requires { T{{}, {}, {}, {}, {}, {}}; }) {
    auto& [a, b, c, d, e, f] = s;
    use(a, b, c, d, e, f);
  } else if constexpr (requires { T{{}, {}, {}, {}, {}}; }) {
    auto& [a, b, c, d, e] = s;
    use(a, b, c, d, e);
  } else if constexpr (requires { T{{}, {}, {}, {}}; }) {
    auto& [a, b, c, d] = s;
    use(a, b, c, d);
  } else if constexpr (requires { T{{}, {}, {}}; }) {
    auto& [a, b, c] = s;
    use(a, b, c);
  } else {
    auto& [a, b] = s;
    use(a, b);
  }
}

}  // namespace internal

// Writes a number as "12 ", a string or buffer as "5:hello ", and a C struct as its numbers.
class Writer {
 public:
  static constexpr bool kReads = false;

  template <class... Parts>
  Writer& operator()(const Parts&... parts) {
    (Add(parts), ...);
    return *this;
  }
  std::string Take() { return std::move(text_); }

 private:
  static constexpr std::size_t kUsualSize = 100;  // capacity reserved when a string is added

  template <class Part>
  void Add(const Part& part) {
    if constexpr (std::convertible_to<const Part&, std::string_view>) {
      const std::string_view bytes = part;
      if (text_.capacity() < kUsualSize) text_.reserve(kUsualSize);
      AddNumber(bytes.size(), ':');
      text_.append(bytes).push_back(' ');
    } else if constexpr (Buffer<Part>) {
      Add(View(part));
    } else if constexpr (std::is_class_v<Part>) {
      internal::WithMembers(part, [this](const auto&... members) { (this->Add(members), ...); });
    } else if constexpr (std::is_floating_point_v<Part>) {
      // A whole number may be read back as an integer, which 1e+06 is not.
      if (part > 0 && part < Part{0x1p53} &&
          part == static_cast<Part>(static_cast<std::uint64_t>(part)))
        return AddNumber(static_cast<std::uint64_t>(part), ' ');
      char digits[64];  // the shortest text that reads back as the same value
      text_.append(digits, std::to_chars(digits, digits + sizeof(digits), part).ptr).push_back(' ');
    } else {
      static_assert(sizeof(Part) <= sizeof(std::uint64_t), "a packed integer has at most 64 bits");
      AddNumber(static_cast<std::uint64_t>(part), ' ');
    }
  }
  void AddNumber(std::uint64_t number, char end) {
    char digits[20] = {};
    const char* const last = std::to_chars(digits, digits + sizeof(digits), number).ptr;
    for (const char* digit = digits; digit < last; ++digit) text_.push_back(*digit);
    text_.push_back(end);
  }

  std::string text_;
};

// Reads a Writer's output into parts of the same kinds. Missing parts become 0 or "".
class Reader {
 public:
  static constexpr bool kReads = true;

  explicit Reader(std::string_view text) : text_(text) {}

  template <class... Parts>
  Reader& operator()(Parts&... parts) {
    (Take(parts), ...);
    return *this;
  }
  bool done() const { return text_.empty(); }

 private:
  template <class Part>
  void Take(Part& part) {
    if constexpr (std::is_same_v<Part, std::string> || std::is_same_v<Part, std::string_view>) {
      const std::size_t size = TakeNumber();
      part = text_.substr(0, size);
      Skip(size + 1);
    } else if constexpr (Buffer<Part>) {
      std::string_view bytes;
      Take(bytes);
      part = NewBuffer<Part>(bytes);
    } else if constexpr (std::is_class_v<Part>) {
      internal::WithMembers(part, [this](auto&... members) { (this->Take(members), ...); });
    } else if constexpr (std::is_floating_point_v<Part>) {
      part = TakeNumber<Part>();
    } else {
      part = static_cast<Part>(TakeNumber());
    }
  }
  template <class Number = std::uint64_t>
  Number TakeNumber() {
    Number number = 0;
    const char* const end = text_.data() + text_.size();
    Skip(static_cast<std::size_t>(std::from_chars(text_.data(), end, number).ptr - text_.data()) +
         1);
    return number;
  }
  void Skip(std::size_t size) { text_.remove_prefix(size < text_.size() ? size : text_.size()); }

  std::string_view text_;
};

template <class... Parts>
std::string Pack(const Parts&... parts) {
  return Writer()(parts...).Take();
}
template <class... Parts>
void Unpack(std::string_view text, Parts&... parts) {
  Reader reader(text);
  reader(parts...);
}

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_TEXT_H_
