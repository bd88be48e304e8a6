#include "stampede/posix/internal/verbs.h"

#include <cstddef>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/core/kv/operation.h"

namespace stampede::posix::internal {

Payload DrawOperation(std::span<const std::string_view> verbs, std::uint64_t key,
                      std::uint16_t client, std::uint64_t index) {
  const auto value_of = [](std::uint64_t writer, std::uint64_t number) {
    return std::string(1, 'c')
        .append(std::to_string(writer))
        .append(1, 'n')
        .append(std::to_string(number));
  };
  const std::uint64_t draw = Draw(key, std::uint64_t{client} << 48 | index);
  const std::string_view verb = verbs[Below(draw, verbs.size())];
  std::string text = std::string(verb) + (Chance(Mix(draw, 1), kMillion / 4) ? " y" : " x");
  if (verb == "cas") text.append(1, ' ').append(value_of(client, index - 1));
  if (verb != "get") text.append(1, ' ').append(value_of(client, index));
  return Payload(std::move(text));
}

Request RequestOf(std::uint16_t client, std::uint64_t number, const Payload& operation) {
  Request request{client, number, operation.bytes(), {}, {}, {}, {}};
  const auto words = kv::Words::Split(request.operation);
  std::size_t place = 0;
  for (std::string* const word :
       {&request.verb, &request.key, &request.value, &request.new_value}) {
    if (words.has_value() && place < words->size()) *word = (*words)[place++];
  }
  return request;
}

void CasAim::Point(std::uint16_t client, std::uint64_t index, Payload& operation) const {
  if (!aims_ || !operation.bytes().starts_with("cas ")) return;
  const Request cas = RequestOf(client, index, operation);
  const auto seen = seen_.find(cas.key);
  if (seen == seen_.end() || cas.new_value.empty()) return;
  if (Chance(Draw(Draw(key_, client), index), kMillion / 8)) return;
  operation = Payload("cas " + cas.key + " " + seen->second + " " + cas.new_value);
}

void CasAim::Answered(std::uint16_t client, const std::string& result) {
  if (!aims_) return;
  const Request done = RequestOf(client, 0, invoked_[client]);
  if (done.verb != "get" && done.verb != "put" && (done.verb != "cas" || result != "ok")) return;
  const std::string& value = done.verb == "get"   ? result
                             : done.verb == "put" ? done.value
                                                  : done.new_value;
  // A program may count on requests whose values are short, plain words, as drawn ones are.
  constexpr std::size_t kLongest = 16;
  if (value.size() <= kLongest && kv::Quoted(value) == value && value.find('\n') == value.npos)
    seen_[done.key] = value;
}

}  // namespace stampede::posix::internal
