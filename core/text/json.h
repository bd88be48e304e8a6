// Converts values to and from JSON, using their field lists. Not for hot loops, and slow to
// compile: include it only for file I/O. Link stampede::json, which brings nlohmann/json.
//
// A struct with a field list is an object with its fields by name. Numbers beyond 2^53, which other
// readers would round, are strings. Times are numbers of microseconds. Nodes ("r0") and named
// enumerators are strings. A replica set is a list of nodes. A variant is an object with one key:
// the alternative's type name, or its index from 0 if it has no field list. An optional is its
// value or null. Pairs, tuples, arrays, vectors and sets are lists. A map is an object if its keys
// are strings, nodes, named enumerators or integers, else a list of [key, value]. A type that has
// only a ToString() is written as that string, and cannot be read.
#ifndef STAMPEDE_CORE_TEXT_JSON_H_
#define STAMPEDE_CORE_TEXT_JSON_H_

#include <charconv>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/core/text/json_value.h"  // IWYU pragma: export
#include "stampede/core/text/suggest.h"
#include "stampede/core/text/time_text.h"
#include "stampede/core/values/value_reader.h"
#include "stampede/core/values/value_writer.h"

namespace stampede {

// Parses untrusted JSON. Duplicate keys and nesting deeper than 64 are errors. Comments are allowed
// if `comments` is set.
absl::StatusOr<Json> ParseJson(std::string_view text, bool comments = false);

namespace internal {

// The JSON of what `write` writes.
Json WrittenJson(absl::FunctionRef<void(ValueWriter&)> write);
// Gives `read` a reader of `json`, and returns the reader's first error.
absl::Status ReadFromJson(const Json& json, const std::string& where,
                          absl::FunctionRef<void(ValueReader&)> read);

}  // namespace internal

// A type can give tools structured data instead of its ToString(): it defines `AsData() const`,
// which returns a value with a field list or of another type that converts to JSON.
template <class T>
Json ToJson(const T& value) {
  return internal::WrittenJson(
      [&](internal::ValueWriter& out) { internal::WriteValue(out, value); });
}

// Reads into `value`. A missing key leaves its field unchanged. An unknown key or an invalid value
// is an error that gives its location as a JSON pointer. `where` is the location of `json` itself.
// After an error `value` is unspecified.
template <class T>
absl::Status FromJson(const Json& json, T& value, const std::string& where = "") {
  return internal::ReadFromJson(json, where,
                                [&](internal::ValueReader& in) { internal::ReadValue(in, value); });
}

}  // namespace stampede

#endif  // STAMPEDE_CORE_TEXT_JSON_H_
