#include "stampede/harness/client.h"

#include <cstddef>

#include "stampede/core/keyed_random.h"

namespace stampede::harness {
namespace {

using Asks = ClientSettings::Asks;
using Repeats = ClientSettings::Repeats;

bool MayRepeat(const ClientSettings& settings, const ClientState& client) {
  return settings.repeats == Repeats::kAll || (settings.repeats == Repeats::kReads && client.reads);
}

// REQUIRES: some server has not refused.
void TurnToNext(const ClientSettings& settings, ClientState& client,
                std::optional<NodeId> hint = {}) {
  const ReplicaSet left = settings.servers - client.refused;
  const ReplicaSet later = left - ReplicaSet::First(std::size_t{client.asked.index()} + 1);
  client.asked =
      hint.has_value() && left.Contains(*hint) ? *hint : *(later.empty() ? left : later).begin();
}

Move AskNow(const ClientSettings& settings, ClientState& client) {
  client.pauses = false;
  const int doublings = client.timeouts / settings.timeouts_per_doubling;
  Move move{.sets = Wait::kReply, .delay = settings.patience * (std::int64_t{1} << doublings)};
  if (settings.asks == Asks::kLastOrAll && !client.answered.has_value()) {
    move.asks = settings.servers;
  } else {
    move.asks.Add(client.asked);
  }
  return move;
}

Move BeginPause(const ClientSettings& settings, ClientState& client) {
  client.pauses = true;
  return {.cancels = Wait::kReply, .sets = Wait::kPause, .delay = settings.pause};
}

Move EndOperation(ClientState& client, Move::End end) {
  const Move move{.cancels = client.pauses ? Wait::kPause : Wait::kReply, .end = end};
  client.waits = client.pauses = false;
  client.refused = {};
  return move;
}

Move GiveUpAndTurn(const ClientSettings& settings, ClientState& client,
                   std::optional<NodeId> hint = {}) {
  const Move move = EndOperation(client, Move::End::kGivenUp);
  TurnToNext(settings, client, hint);
  return move;
}

}  // namespace

ClientSettings ClientSettings::LastOrAll(ReplicaSet servers) {
  return {.servers = servers,
          .asks = Asks::kLastOrAll,
          .patience = Milliseconds(40),
          .pause = {},
          .numbers_restarts = true};
}

// A slow leader may keep its followers, and still take longer than their timeout to commit.
ClientSettings ClientSettings::InRounds(ReplicaSet servers, Duration timeout, bool repeats) {
  return {.servers = servers,
          .asks = Asks::kInRounds,
          .repeats = repeats ? Repeats::kAll : Repeats::kNone,
          .patience = timeout * 2,
          .most_doublings = 2,
          .pause = Duration(timeout.microseconds() / 2)};
}

ClientSettings ClientSettings::OneByOne(ReplicaSet servers, Duration patience, bool repeats) {
  return {.servers = servers,
          .asks = Asks::kOneByOne,
          .repeats = repeats ? Repeats::kAll : Repeats::kReads,
          .patience = patience,
          .timeouts_per_doubling = 2,
          .most_doublings = 4,
          .pause = Milliseconds(5),
          .numbers_restarts = true};
}

void ClientState::Boot(const ClientSettings& settings, NodeId first, std::uint32_t incarnation) {
  if (settings.numbers_restarts) number = std::uint64_t{incarnation} << 32;
  asked = first;
}

Move ClientState::Invoke(const ClientSettings& settings, OperationNumber operation, bool reads_only,
                         std::uint64_t entropy) {
  number = settings.numbers_restarts ? number + 1 : operation.value();
  waits = true;
  reads = reads_only;
  refused = {};
  if (awaited.has_value() && !settings.servers.Contains(*awaited)) awaited.reset();
  if (awaited.has_value()) {
    asked = *awaited;
  } else if (!settings.servers.Contains(asked) ||
             (settings.asks == Asks::kInRounds && Chance(entropy, kMillion / 4))) {
    const auto size = static_cast<std::uint64_t>(settings.servers.size());
    for (std::uint64_t i = Below(Draw(entropy, 1), size); i < size; ++i)
      TurnToNext(settings, *this);
  }
  return AskNow(settings, *this);
}

Move ClientState::Answered(NodeId from) {
  if (awaited == from) awaited.reset();
  answered = asked = from;
  timeouts = 0;
  return EndOperation(*this, Move::End::kAnswered);
}

Move ClientState::Missed(const ClientSettings& settings, NodeId from, bool is_in_doubt,
                         std::optional<NodeId> hint) {
  if (awaited == from && !is_in_doubt) awaited.reset();
  if (is_in_doubt && !MayRepeat(settings, *this)) return GiveUpAndTurn(settings, *this, hint);
  switch (settings.asks) {
    case Asks::kLastOrAll: return {};  // its timer asks all
    case Asks::kInRounds:
      if (refused.Contains(from)) return {};  // a copy
      refused.Add(from);
      if ((settings.servers - refused).empty()) return BeginPause(settings, *this);
      TurnToNext(settings, *this, hint);
      break;
    case Asks::kOneByOne:
      TurnToNext(settings, *this, hint);
      if (!hint.has_value() || asked == from) return BeginPause(settings, *this);
  }
  return AskNow(settings, *this);
}

Move ClientState::Expire(const ClientSettings& settings, bool was_sent) {
  answered.reset();
  if (pauses && settings.asks == Asks::kOneByOne) return AskNow(settings, *this);
  if (!pauses && timeouts < settings.timeouts_per_doubling * settings.most_doublings) ++timeouts;
  if (was_sent && !MayRepeat(settings, *this)) {
    failed = pauses;
    return GiveUpAndTurn(settings, *this);
  }
  refused = {};
  TurnToNext(settings, *this);
  return AskNow(settings, *this);
}

}  // namespace stampede::harness
