// Fuzzes the lines with which programs report assertions: whatever the bytes, a failure has a
// claim.
#include <string>
#include <string_view>

#include "absl/strings/str_split.h"
#include "stampede/binaries/assertions.h"
#include "stampede/core/process/check.h"
#include "tests/fuzz/fuzz_input.h"

bool stampede::ReadFuzzInput(std::string_view text) {
  internal::RunNotes notes;
  const auto on_failure = [](const binaries::Failure& failure) {
    STAMPEDE_CHECK(!failure.claim.empty(), "a failure says what has failed");
  };
  const auto ignore = [](const std::string&) {};
  const auto get_notes = [&]() -> internal::RunNotes& { return notes; };
  const binaries::Assertions assertions(
      {on_failure, ignore, ignore, get_notes, [](Duration) { return true; }});
  bool is_read = true;
  for (const auto line : absl::StrSplit(std::string(text), '\n', absl::SkipEmpty()))
    is_read &= assertions.Hear({line.data(), line.size()});
  return is_read;
}
