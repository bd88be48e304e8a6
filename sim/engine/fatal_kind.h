// The kind of the violation that a FatalStep causes.
#ifndef STAMPEDE_SIM_ENGINE_FATAL_KIND_H_
#define STAMPEDE_SIM_ENGINE_FATAL_KIND_H_

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

#include "stampede/core/process/run_position.h"

namespace stampede::internal {

// "at log.cc:12", or "" if the location is not known, as after SIGSEGV. A failed `assert` or CHECK
// gives its location only in the message that it prints, which the summary quotes.
inline std::string KindOfFatalStep(const FatalStep& fatal) {
  const std::string_view text = fatal.summary;
  for (std::size_t colon = text.find(':'); colon != text.npos; colon = text.find(':', colon + 1)) {
    const std::size_t dot = text.find_last_not_of("abcdefghijklmnopqrstuvwxyz", colon - 1);
    const std::size_t end = std::min(text.find_first_not_of("0123456789", colon + 1), text.size());
    if (dot >= colon || dot + 1 == colon || text[dot] != '.' || end == colon + 1) continue;
    const std::size_t name = text.find_last_of("/ ", dot) + 1;
    return "at " + std::string(text.substr(name, end - name));
  }
  return "";
}

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_ENGINE_FATAL_KIND_H_
