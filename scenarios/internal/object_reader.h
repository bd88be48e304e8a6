// Reads one JSON object key by key and reports unknown keys.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_OBJECT_READER_H_
#define STAMPEDE_SCENARIOS_INTERNAL_OBJECT_READER_H_

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/suggest.h"
#include "stampede/core/text/time_text.h"

namespace stampede {

// The reader keeps the first error, and every getter can still be called after it. So a caller
// reads all keys that it knows, then checks Finish() once.
class ObjectReader {
 public:
  // REQUIRES: `json` outlives this.
  ObjectReader(const Json& json, std::string where) : json_(json), where_(std::move(where)) {
    if (!json.is_object()) ReportError(JsonMisfit(where_, "an object", json));
  }

  const std::string& where() const { return where_; }
  std::string At(std::string_view key) const { return where_ + "/" + std::string(key); }

  // The value at `key`, or null if the key is missing.
  const Json* Find(std::string_view key) {
    known_.emplace_back(key);
    if (!json_.is_object()) return nullptr;
    const auto found = json_.find(std::string(key));
    return found == json_.end() ? nullptr : &*found;
  }

  // Reads any type that FromJson supports. If the key is missing, returns false and keeps `value`.
  template <class T>
  bool Get(std::string_view key, T& value) {
    const Json* json = Find(key);
    if (json == nullptr) return false;
    ReportError(FromJson(*json, value, At(key)));
    return true;
  }
  bool Get(std::string_view key, Duration& span) {
    const Json* json = Find(key);
    if (json == nullptr) return false;
    const auto parsed = json->is_string() ? ParseDuration(json->get<std::string>()) : std::nullopt;
    if (!parsed.has_value()) {
      ReportError(JsonMisfit(At(key), "a span of up to 1,000 years such as \"1.5ms\"", *json));
      return true;
    }
    span = *parsed;
    return true;
  }
  bool Get(std::string_view key, std::optional<Duration>& span) {
    Duration value;
    if (!Get(key, value)) return false;
    span = value;
    return true;
  }
  // Reads a string and converts it with `parse`, which returns a StatusOr.
  template <class T, class Parse>
  bool Get(std::string_view key, T& value, Parse&& parse) {
    const Json* json = Find(key);
    if (json == nullptr) return false;
    ParseText(*json, At(key), value, parse);
    return true;
  }
  // Like Get() with `parse`, for one string or a list of strings.
  template <class T, class Parse>
  bool GetAll(std::string_view key, std::vector<T>& values, Parse&& parse) {
    const Json* json = Find(key);
    if (json == nullptr) return false;
    if (!json->is_array()) {
      ParseText(*json, At(key), values.emplace_back(), parse);
    } else {
      for (std::size_t i = 0; i < json->size(); ++i) {
        ParseText((*json)[i], At(key) + "/" + std::to_string(i), values.emplace_back(), parse);
      }
    }
    return true;
  }

  // Only the first error is kept.
  void ReportError(absl::Status status) {
    if (status_.ok()) status_ = std::move(status);
  }

  // Returns the first error, or else an error for a key that was never read, or else OK.
  absl::Status Finish() {
    if (!status_.ok() || !json_.is_object()) return status_;
    for (const auto& [key, value] : json_.items()) {
      if (std::find(known_.begin(), known_.end(), key) != known_.end()) continue;
      return absl::InvalidArgumentError(JsonPlace(where_) + "unknown key '" + key.substr(0, 64) +
                                        "'" + Suggestion(key, known_));
    }
    return status_;
  }

 private:
  template <class T, class Parse>
  void ParseText(const Json& json, const std::string& where, T& value, Parse&& parse) {
    if (!json.is_string()) return ReportError(JsonMisfit(where, "a string", json));
    auto parsed = parse(json.get<std::string>());
    if (parsed.ok()) {
      value = *std::move(parsed);
    } else {
      ReportError(
          absl::InvalidArgumentError(where + ": " + std::string(parsed.status().message())));
    }
  }

  const Json& json_;
  const std::string where_;
  std::vector<std::string> known_;
  absl::Status status_;
};

}  // namespace stampede

#endif  // STAMPEDE_SCENARIOS_INTERNAL_OBJECT_READER_H_
