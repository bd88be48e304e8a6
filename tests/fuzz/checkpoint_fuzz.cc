// Fuzzes the frames of a checkpoint of `explore`: whatever the bytes, a message or a description.
// Checksums keep a fuzzer from the content of the tables.
#include <sstream>
#include <string>
#include <string_view>

#include "stampede/core/process/check.h"
#include "stampede/explore/explore.h"
#include "tests/fuzz/fuzz_input.h"

bool stampede::ReadFuzzInput(std::string_view text) {
  std::istringstream file{std::string(text)};
  const auto checkpoint = DescribeCheckpoint(file);
  STAMPEDE_CHECK(checkpoint.ok() || !checkpoint.status().message().empty(),
                 "an error says what is wrong");
  return checkpoint.ok();
}
