// Reads values from Stampede's own JSON files.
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

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FILES_JSON_TEXT_H_
