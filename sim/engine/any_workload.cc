#include "stampede/sim/engine/any_workload.h"

#include <algorithm>

#include "stampede/core/contract/step_rules.h"
#include "stampede/core/keyed_random.h"

namespace stampede {
namespace {

// The pause grows, so that a client that always gives up takes few steps until the bound.
Duration PauseBeforeRetry(std::int64_t attempts) {
  return Milliseconds(10 * attempts);
}

}  // namespace

AnyWorkload::AnyWorkload() = default;
AnyWorkload::AnyWorkload(const AnyWorkload&) = default;
AnyWorkload& AnyWorkload::operator=(const AnyWorkload&) = default;
AnyWorkload::~AnyWorkload() = default;

void AnyWorkload::Start(const RunSettings& settings, std::uint16_t clients,
                        const ProtocolFacts& facts) {
  options_ = settings.workload;
  goes_on_ = false;
  insists_ = settings.insist;
  insists_alike_ = settings.insist_alike;
  insists_on_key_ = settings.insist_on_key;
  insists_on_last_ = settings.insists_on_last;
  bursts_ = 0;
  most_outstanding_ = scripted() ? facts.most_outstanding : options_.outstanding;
  finished_ = is_stopped_ = false;
  requested_ = InvokeDrawn::Kind::kAny;
  operations_ = answers_ = acknowledged_writes_ = 0;
  keeps_latencies_ = facts.has_harness;
  latencies_.clear();
  think_key_ = SubKey(options_.salt, "think");
  StartMix(facts);
  clients_.assign(clients, {});
  for (Progress& client : clients_) {
    client.burst_until = options_.burst;
    if (options_.load.has_value()) client.latest_arrival = Time() + options_.load->begins;
  }
  if (!scripted()) return;
  for (std::size_t c = 0; c < clients_.size(); ++c) clients_[c].limit = options_.scripted[c];
}

// Computes the weight of each kind of operation.
void AnyWorkload::StartMix(const ProtocolFacts& facts) {
  weights_.clear();
  total_weight_ = 0;
  if (!facts.draws_kinds || (options_.mix.empty() && facts.draws_operations)) return;
  const ProtocolFacts::Names kinds = facts.operation_kinds;
  weights_.assign(kinds.size(), options_.mix.empty() ? 1 : 0);
  for (const auto& [name, weight] : options_.mix) {
    const auto kind = std::ranges::find(kinds, name);
    if (kind != kinds.end()) weights_[static_cast<std::size_t>(kind - kinds.begin())] += weight;
  }
  for (const std::uint64_t weight : weights_) total_weight_ += weight;
  kind_key_ = SubKey(options_.salt, "kind");
}

std::optional<std::size_t> AnyWorkload::KindOf(std::uint16_t client, std::uint64_t index) const {
  if (total_weight_ == 0) return std::nullopt;
  std::uint64_t pick = Below(Draw(kind_key_, std::uint64_t{client} << 48 | index), total_weight_);
  std::size_t kind = 0;
  while (pick >= weights_[kind]) pick -= weights_[kind++];
  return kind;
}

std::optional<std::size_t> AnyWorkload::CandidateKind(std::uint16_t client, std::uint64_t index,
                                                      std::uint64_t candidate) const {
  const std::uint64_t name = index + (candidate << 32);
  if (total_weight_ == 0 || !options_.is_mix_drawn) return KindOf(client, name);
  return Below(Draw(kind_key_, name), weights_.size());
}

bool AnyWorkload::Claim(std::uint16_t client) {
  Progress& progress = clients_[client];
  // A scenario whose steps are over asks again for what was given up, and from then on insists.
  if (insists_on_last_ && finished_ && progress.has_given_up && progress.question == 0 &&
      progress.script.size() > progress.limit) {
    progress.limit = progress.script.size();
    insists_ = true;
  }
  if (is_stopped_ || progress.thinking || !HasRoom(client)) return false;
  if (progress.invoked >= Given(progress)) return false;
  progress.thinking = true;
  return true;
}

void AnyWorkload::Ask(std::uint16_t client, Time at, std::int64_t attempts) {
  Progress& progress = clients_[client];
  progress.question = progress.invoked + 1;
  progress.asked_again = attempts;
  question_at_ = at;
}

// An operation against a real server is dear, so few faults have a burst.
bool AnyWorkload::BeginBurst(std::uint64_t step) {
  constexpr int kMostBursts = 2;
  if (options_.burst == 0 || scripted() || finished_ || bursts_ == kMostBursts ||
      !Chance(Draw(Mix(think_key_, 1), step), kMillion / 3))
    return false;
  ++bursts_;
  for (Progress& client : clients_) client.burst_until = client.invoked + options_.burst;
  return true;
}

Time AnyWorkload::NextInvocation(std::uint16_t client, Time now) {
  if (clients_[client].question > 0) return std::max(now, question_at_);
  if (const std::int64_t again = clients_[client].asked_again) return now + PauseBeforeRetry(again);
  if (scripted()) return now;
  const std::uint64_t draw =
      Draw(think_key_, std::uint64_t{client} << 48 | clients_[client].invoked);
  if (options_.interval != Duration()) {
    const Time arrival = std::max(now, NextArrival(client, draw));
    if (!options_.load.has_value() || arrival < Time() + options_.load->ends) return arrival;
    return std::max(now, Time() + options_.load->heals);
  }
  if (clients_[client].invoked < clients_[client].burst_until)
    return now + Microseconds(Between(draw, 0, 500));
  return now + Duration(Between(draw, options_.think_min.microseconds(),
                                options_.think_max.microseconds()));
}

// In an open loop each operation arrives once, even if the client is down and invokes it later.
Time AnyWorkload::NextArrival(std::uint16_t client, std::uint64_t draw) {
  Progress& progress = clients_[client];
  if (progress.arrived == progress.invoked) {
    ++progress.arrived;
    progress.latest_arrival =
        progress.latest_arrival + Duration(Between(draw, 0, 2 * options_.interval.microseconds()));
  }
  return progress.latest_arrival;
}

OperationNumber AnyWorkload::Begin(std::uint16_t client, Time now) {
  Progress& progress = clients_[client];
  progress.thinking = progress.has_given_up = false;
  const OperationNumber number = NextNumber(client);
  if (scripted() && finished_ && progress.asked_again == 0 && progress.question == 0) {
    progress.returned = progress.invoked - progress.outstanding.size();  // see Returned()
    if (now != progress.retry_at) progress.first_attempt = progress.invoked + 1;
  }
  const std::uint64_t index = ++progress.invoked;
  progress.outstanding.push_back(
      {number, false, index == progress.limit && progress.question == 0, index, now});
  ++operations_;
  return number;
}

std::optional<OperationNumber> AnyWorkload::Answered(std::uint16_t client, OperationNumber number) {
  auto& outstanding = clients_[client].outstanding;
  const auto found = internal::FindAnswered(outstanding, number);
  if (found == outstanding.end()) return std::nullopt;
  found->answered = true;
  return found->number;
}

void AnyWorkload::Returned(std::uint16_t client, OperationNumber number, bool given_up, Time now) {
  Progress& progress = clients_[client];
  ++progress.returned;
  const auto ended = std::ranges::find(progress.outstanding, number, &Outstanding::number);
  progress.has_given_up = given_up;
  if (given_up) [[unlikely]] {
    progress.given_up_in_a_row += finished_ ? 1 : 0;
    const bool insists = insists_ && finished_ && ended != progress.outstanding.end();
    if (insists && ended->is_last) {
      ++progress.limit;
      if (progress.asked_again == 0 && (!scripted() || progress.first_attempt > ended->index))
        progress.first_attempt = ended->index;
      progress.asked_again = static_cast<std::int64_t>(ended->index - progress.first_attempt + 1);
      if (scripted()) progress.script.push_back(kRetry);
    } else if (insists && scripted() && progress.question == 0 &&
               ended->index == progress.invoked && ended->index >= progress.first_attempt) {
      // A recorded scenario lists each retry as an operation, which comes exactly when the client
      // would ask again. Such a client must behave as it did in the run: its pauses keep growing
      // after the last one that is listed, and it is not done while it pauses.
      const auto attempts = static_cast<std::int64_t>(ended->index - progress.first_attempt + 1);
      progress.retry_at = now + PauseBeforeRetry(attempts);
      if (attempts > 1 && progress.invoked < progress.limit) --progress.returned;
    }
  } else {
    ++answers_;
    progress.given_up_in_a_row = 0;
  }
  if (ended == progress.outstanding.end()) return;
  if (!given_up && !progress.reads) {
    ++acknowledged_writes_;
    latest_write_ = {client, ended->index};
  }
  if (keeps_latencies_ && !given_up) latencies_.push_back(now - ended->invoked_at);
  progress.outstanding.erase(ended);
}

void AnyWorkload::EndMissedRetries(Time now) {
  if (!scripted()) return;
  for (Progress& client : clients_) {
    if (client.retry_at == Time() || now <= client.retry_at) continue;
    client.retry_at = Time();
    client.returned = client.invoked - client.outstanding.size();
  }
}

void AnyWorkload::Stop() {
  is_stopped_ = true;
  for (Progress& client : clients_) client.thinking = false;
}

void AnyWorkload::Finish(bool requests) {
  finished_ = true;
  is_stopped_ = false;
  operations_at_healing_ = operations_;
  for (Progress& client : clients_) {
    if (!scripted()) {
      client.limit = client.invoked + (requests ? 1 : 0);
      continue;
    }
    client.first_attempt = client.invoked + 1;
    if (insists_ && insists_on_last_ && client.has_given_up && client.returned == client.limit) {
      ++client.limit;
      client.script.push_back(kRetry);
    }
  }
}

std::size_t AnyWorkload::ScriptAt(std::uint16_t client, std::uint64_t index) const {
  const std::vector<std::size_t>& script = clients_[client].script;
  while (script[index - 1] == kRetry) --index;
  return script[index - 1];
}

int AnyWorkload::CountCommonWords(const std::string& one, const std::string& other) {
  const auto take_word = [](std::string_view& text) {
    const auto is_separator = [](char c) {
      return c == ' ' || c == ',' || c == '{' || c == '}' || c == '"';
    };
    const auto begin = std::ranges::find_if_not(text, is_separator);
    const auto end = std::find_if(begin, text.end(), is_separator);
    text = {end, text.end()};
    return std::string_view(begin, end);
  };
  int common = 0;
  for (std::string_view ones = one, others = other, word; !(word = take_word(ones)).empty();)
    common += word == take_word(others) ? 1 : 0;
  return common;
}

std::string AnyWorkload::DescribeWait(std::uint16_t client,
                                      absl::FunctionRef<std::string(std::uint64_t)> show) const {
  const Progress& progress = clients_[client];
  if (progress.gone || progress.excused || progress.returned >= Given(progress)) return "";
  std::string text = NodeId::Client(client).ToString();
  if (progress.asked_again == 1) text += " has abandoned an operation once, and";
  if (progress.asked_again > 1)
    text += " has abandoned an operation " + std::to_string(progress.asked_again) + " times, and";
  if (progress.outstanding.empty()) return text + " has not retried yet";
  return text + " is waiting for a response to " + show(progress.outstanding.front().index);
}

}  // namespace stampede
