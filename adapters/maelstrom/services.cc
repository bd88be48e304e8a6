#include "stampede/maelstrom/services.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "stampede/core/keyed_random.h"
#include "stampede/maelstrom/wire.h"

namespace stampede::maelstrom {
namespace {

using external::Value;

// Replies lack their braces and in_reply_to here.
std::string Error(int code, const std::string& text) {
  const std::string escaped =
      absl::StrReplaceAll(text, {{"\\", R"(\\)"}, {"\"", R"(\")"}, {"\t", " "}, {"\r", " "}});
  return absl::StrCat(R"("type":"error","code":)", code, R"(,"text":")", escaped, "\"");
}

struct Applied {
  std::string reply;
  std::optional<Value> written = {};
};

// `held` is null if the key does not exist.
Applied Apply(std::string_view body, const Value* held) {
  const std::string type = StringMember(body, "type");
  if (type == "write") return {R"("type":"write_ok")", Value(Member(body, "value"))};
  if (type != "read" && type != "cas") return {Error(10, "this service has read, write and cas")};
  const bool creates = type == "cas" && Member(body, "create_if_not_exists") == "true";
  if (held == nullptr && !creates) return {Error(20, "key does not exist")};
  if (held != nullptr && type == "read")
    return {R"("type":"read_ok","value":)" + std::string(held->json())};
  // Programs take the current value from Maelstrom's wording, which saves them a read.
  if (const Value from(Member(body, "from")); held != nullptr && !held->HasContentOf(from))
    return {Error(
        22, "current value " + std::string(held->json()) + " is not " + std::string(from.json()))};
  return {R"("type":"cas_ok")", Value(Member(body, "to"))};
}

}  // namespace

std::optional<Services::Reply> Services::Answer(const Request& request) {
  const std::string type = StringMember(request.body, "type");
  if (type == "error" || type.ends_with("_ok")) return std::nullopt;
  Reply reply = request.service != Service::kLinTso
                    ? AnswerOfStore(request, stores_[request.service])
                : type == "ts" ? Reply{absl::StrCat(R"("type":"ts_ok","ts":)", timestamps_++)}
                               : Reply{Error(10, "this service has only ts")};
  reply.body = absl::StrCat("{", reply.body, R"(,"in_reply_to":)",
                            std::string(Value(Member(request.body, "msg_id")).json()), "}");
  return reply;
}

// The write whose value the request finds; null if it finds none.
const Services::Write* Services::ChooseWrite(const Request& request, const Writes& writes,
                                             bool stays, Store& store) {
  const auto is_old = [&](LocalTime at) { return request.now - at >= request.lag; };
  const auto old = static_cast<std::size_t>(std::ranges::partition_point(store.times, is_old) -
                                            store.times.begin());
  std::size_t& seen = store.seen[request.client];
  if (!stays) seen = request.service == Service::kLinKv ? store.times.size() : std::max(seen, old);
  // Half of the requests find the oldest state that their client may still see.
  if (!stays && Chance(SubKey(request.entropy, "moves on"), kMillion / 2))
    seen += Below(request.entropy, store.times.size() - seen + 1);

  if (request.service != Service::kLwwKv) {
    const auto later = std::ranges::upper_bound(writes, seen, {}, &Write::number);
    return later == writes.begin() ? nullptr : &later[-1];
  }
  // Each request meets another replica, which has heard of some of the recent writes.
  const Write* chosen = nullptr;
  for (const Write& write : writes) {
    if ((write.number <= old || Chance(Draw(request.entropy, write.number), kMillion / 2)) &&
        (chosen == nullptr || write.stamp >= chosen->stamp))
      chosen = &write;
  }
  return chosen;
}

Services::Reply Services::AnswerOfStore(const Request& request, Store& store) {
  const std::uint64_t key = Value(Member(request.body, "key")).DigestOfContent();
  Writes& writes = store.keys[key];
  constexpr int kStaleRequests = 3;  // in Maelstrom, all three miss a write one time in eight
  const auto asked = asked_for_client_.find(request.client);
  const bool stays = request.service == Service::kSeqKv && request.first_requests_are_stale &&
                     asked != asked_for_client_.end() && ++asked->second[key] <= kStaleRequests;
  const Write* const found = ChooseWrite(request, writes, stays, store);
  Applied outcome = Apply(request.body, found == nullptr ? nullptr : &found->value);
  // The answer is stale if the latest value would give another one, or another effect.
  std::string latest;
  if (!writes.empty()) {
    const auto rank = [](const Write& write) { return std::pair(write.stamp, write.number); };
    const Write& last = request.service == Service::kLwwKv
                            ? *std::ranges::max_element(writes, {}, rank)
                            : writes.back();
    const bool skips_write = request.service == Service::kSeqKv && outcome.written.has_value() &&
                             found != nullptr && found->value.HasContentOf(*outcome.written) &&
                             !last.value.HasContentOf(found->value);
    if (skips_write || Apply(request.body, &last.value).reply != outcome.reply)
      latest = last.value.json();
  }
  if (request.service == Service::kSeqKv && outcome.written.has_value()) {
    // An operation that changes nothing can happen in the past, even a write. Any other happens
    // last.
    if (found != nullptr && found->value.HasContentOf(*outcome.written))
      return {outcome.reply, latest};
    latest.clear();
    store.seen[request.client] = store.times.size();
    outcome = Apply(request.body, writes.empty() ? nullptr : &writes.back().value);
  }
  if (!outcome.written.has_value()) return {outcome.reply, latest};

  // The clocks of lww-kv are only roughly right, but a write outranks what its replica has.
  LocalTime stamp = request.now + Duration(Between(SubKey(request.entropy, "clock"), 0,
                                                   request.lag.microseconds() / 8));
  if (found != nullptr) stamp = std::max(stamp, found->stamp);
  store.times.push_back(request.now);
  store.seen[request.client] = store.times.size();
  writes.push_back({*std::move(outcome.written), store.times.size(), stamp});
  return {outcome.reply, latest};
}

}  // namespace stampede::maelstrom
