// The mistakes that the store can be told to make: the variable STORE_DEFECT names one.
#ifndef STAMPEDE_EXAMPLES_ASIO_STORE_DEFECT_H_
#define STAMPEDE_EXAMPLES_ASIO_STORE_DEFECT_H_

#include <cstdlib>
#include <string_view>

namespace store {

inline bool HasDefect(std::string_view name) {
  static const char* const kChosen = std::getenv("STORE_DEFECT");  // NOLINT(concurrency-mt-unsafe)
  return kChosen != nullptr && name == kChosen;
}

}  // namespace store

#endif  // STAMPEDE_EXAMPLES_ASIO_STORE_DEFECT_H_
