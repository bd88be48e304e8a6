// An operation and its result, as findings show them.
#ifndef STAMPEDE_INVARIANTS_INTERNAL_RESPONSE_TEXT_H_
#define STAMPEDE_INVARIANTS_INTERNAL_RESPONSE_TEXT_H_

#include <string>
#include <string_view>

namespace stampede::internal {

// An operation that is shown as a string, such as "get k1", reads better without its quotes.
inline std::string_view WithoutQuotes(std::string_view operation) {
  const bool is_quoted = operation.size() > 2 && operation.starts_with('"') &&
                         operation.find('"', 1) == operation.size() - 1;
  return is_quoted ? operation.substr(1, operation.size() - 2) : operation;
}

// c0: get k1 returned "a"
inline std::string ShowResponse(std::string client, std::string_view operation,
                                std::string_view result) {
  return client.append(": ").append(WithoutQuotes(operation)).append(" returned ").append(result);
}

}  // namespace stampede::internal

#endif  // STAMPEDE_INVARIANTS_INTERNAL_RESPONSE_TEXT_H_
