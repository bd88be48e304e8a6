// Values as JSON texts: in files of ours, and between a child process and its parent.
#ifndef STAMPEDE_HUNT_INTERNAL_JSON_TEXT_H_
#define STAMPEDE_HUNT_INTERNAL_JSON_TEXT_H_

#include <string>

#include "absl/status/statusor.h"
#include "stampede/core/json.h"
#include "stampede/hunt/files.h"

namespace stampede::internal {

// The same error, "FILE: ..."; OK where there is none.
inline absl::Status InFile(const std::string& file, const absl::Status& status) {
  return absl::Status(status.code(), file + ": " + std::string(status.message()));
}

// What a file of ours holds. Errors name it.
inline absl::StatusOr<Json> ReadJsonFile(const std::string& file) {
  const auto text = ReadFile(file);
  if (!text.ok()) return InFile(file, text.status());
  auto json = ParseJson(*text);
  if (!json.ok()) return InFile(file, json.status());
  return json;
}
template <class T>
absl::StatusOr<T> ReadValueFile(const std::string& file) {
  const auto json = ReadJsonFile(file);
  if (!json.ok()) return json.status();
  T value;
  if (auto status = FromJson(*json, value); !status.ok()) return InFile(file, status);
  return value;
}

// What a child hands to its parent: a value, or why there is none.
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

#endif  // STAMPEDE_HUNT_INTERNAL_JSON_TEXT_H_
