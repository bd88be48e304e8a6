// Memory of the test in which a simulated program tells what it saw. Its address is an argument.
#ifndef STAMPEDE_POSIX_TESTS_NOTES_H_
#define STAMPEDE_POSIX_TESTS_NOTES_H_

#include <array>
#include <cstddef>
#include <string_view>

namespace stampede::posix {

struct Notes {
  void Add(std::string_view text) { size += text.copy(bytes.data() + size, bytes.size() - size); }
  std::string_view text() const { return {bytes.data(), size}; }

  std::size_t size = 0;
  std::array<char, 1 << 16> bytes = {};
};

}  // namespace stampede::posix

#endif  // STAMPEDE_POSIX_TESTS_NOTES_H_
