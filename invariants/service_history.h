// Translates the operations of the services in core/kv for the linearizability checker.
#ifndef STAMPEDE_INVARIANTS_SERVICE_HISTORY_H_
#define STAMPEDE_INVARIANTS_SERVICE_HISTORY_H_

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

#include "stampede/core/kv/operation.h"
#include "stampede/core/values/payload.h"
#include "stampede/invariants/linearizability/history.h"

namespace stampede {

// A base for HistoryOf<P>. The derived class adds Model(): the store or the accumulator.
struct ServiceHistory {
  static bool Asked(const Payload& operation, linearizability::History& history,
                    linearizability::Event& asked) {
    using linearizability::Function;
    const auto words = kv::Words::Split(operation.bytes());
    if (!words || words->size() < 2) return false;
    const std::string_view verb = (*words)[0];
    if (verb == "add" || verb == "sub") {
      asked.function = Function::kAdd;
      const auto amount = static_cast<std::uint64_t>(Number((*words)[1]));  // wraps, as the service
      asked.a = history.values.Number(static_cast<std::int64_t>(verb == "add" ? amount : -amount));
      return words->size() == 2;
    }
    asked.key = KeyNumber(history, (*words)[1]);
    if (verb == "get" && words->size() == 2) return true;
    if (words->size() == 3) asked.a = history.values.Text((*words)[2]);
    if (verb == "put" && words->size() == 3) {
      asked.function = Function::kWrite;
    } else if (verb == "append" && words->size() == 3) {
      asked.function = Function::kAppend;
    } else if (verb == "cas" && words->size() == 4) {
      asked.function = Function::kCas;
      asked.a = history.values.Text((*words)[2]);
      asked.b = history.values.Text((*words)[3]);
    } else {
      return false;
    }
    return true;
  }

  static void Answered(const std::string& result, linearizability::History& history,
                       linearizability::Event& answered) {
    using linearizability::Function;
    if (answered.function == Function::kRead) answered.a = history.values.Text(result);
    if (answered.function == Function::kAdd) answered.a = history.values.Number(Number(result));
    if (answered.function == Function::kCas) answered.done = result == "ok";
  }

 private:
  static std::int64_t Number(std::string_view text) {
    std::int64_t number = 0;
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
  }
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_SERVICE_HISTORY_H_
