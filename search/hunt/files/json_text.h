// Values as JSON text, for Stampede's files and for messages from a child to its parent.
#ifndef STAMPEDE_HUNT_FILES_JSON_TEXT_H_
#define STAMPEDE_HUNT_FILES_JSON_TEXT_H_

#include <string>

#include "absl/status/statusor.h"
#include "stampede/core/text/json.h"
#include "stampede/hunt/files/files.h"

namespace stampede::internal {

// Prefixes the error's message with "FILE: ". An OK status stays OK.
inline absl::Status InFile(const std::string& file, const absl::Status& status) {
  return absl::Status(status.code(), file + ": " + std::string(status.message()));
}

// Reads a JSON file. Errors name the file.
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

#endif  // STAMPEDE_HUNT_FILES_JSON_TEXT_H_
