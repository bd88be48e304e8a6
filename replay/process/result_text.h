// The result of a child process, as the text that it sends to its parent.
#ifndef STAMPEDE_REPLAY_PROCESS_RESULT_TEXT_H_
#define STAMPEDE_REPLAY_PROCESS_RESULT_TEXT_H_

#include <string>

#include "absl/status/statusor.h"
#include "stampede/core/text/json.h"

namespace stampede::internal {

// Encodes a child's result, a value or an error, for ReadResult() in the parent.
template <class T>
std::string ResultText(const absl::StatusOr<T>& result) {
  if (result.ok()) return JsonLine(Json{{"value", ToJson(*result)}});
  return JsonLine(Json{{"code", static_cast<int>(result.status().code())},
                       {"error", std::string(result.status().message())}});
}
template <class T>
absl::StatusOr<T> ReadResult(const std::string& text) {
  const auto json = ParseJson(text);
  if (!json.ok()) return json.status();
  if (json->contains("error")) {
    return absl::Status(static_cast<absl::StatusCode>((*json)["code"].get<int>()),
                        (*json)["error"].get<std::string>());
  }
  T value;
  if (auto status = FromJson((*json)["value"], value); !status.ok()) return status;
  return value;
}

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_PROCESS_RESULT_TEXT_H_
