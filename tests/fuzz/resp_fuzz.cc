// Fuzzes the Redis port of examples/cluster: a request means the same however TCP cuts the bytes.
#include <string_view>

#include "examples/cluster/resp.h"
#include "stampede/core/process/check.h"
#include "tests/fuzz/fuzz_input.h"

bool stampede::ReadFuzzInput(std::string_view text) {
  while (!text.empty()) {
    const resp::Request request = resp::ParseRequest(text);
    if (request.size == 0 || !request.error.empty()) return false;
    STAMPEDE_CHECK(request.size <= text.size(), "a request has arrived whole");
    STAMPEDE_CHECK(resp::ParseRequest(text.substr(0, request.size)).words == request.words,
                   "later bytes change nothing");
    const resp::Request part = resp::ParseRequest(text.substr(0, request.size - 1));
    STAMPEDE_CHECK(part.size == 0 && part.error.empty(), "a part of a request waits for the rest");
    text.remove_prefix(request.size);
  }
  return true;
}
