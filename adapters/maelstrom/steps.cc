// The steps of replicas and clients.
#include <algorithm>
#include <bit>
#include <utility>

#include "stampede/binaries/node.h"
#include "stampede/core/fingerprint.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/text/message_text.h"
#include "stampede/maelstrom/protocol.h"
#include "stampede/maelstrom/wire.h"

namespace stampede::maelstrom {
namespace {

using binaries::Binaries;
using binaries::ThePlan;
using Awaits = Maelstrom::Awaits;
using Message = Maelstrom::Message;
using Timer = Maelstrom::Timer;

// Sends init and topology. No run has a client of this number.
constexpr std::string_view kStarter = "c1000";
constexpr int kTimeoutsToStart = 100;
constexpr int kTimeoutsToStartUnderLoad = 10;  // as in Maelstrom, and before `progress` is due
// After so many, all clients of seq-kv and lww-kv see a write.
constexpr int kTimeoutsOfLag = 5;

Message MessageOf(std::string src, const std::string& body,
                  std::optional<Service> to_service = {}) {
  return {PlaceOfType(StringMember(body, "type")), std::move(src), to_service,
          external::Value(body)};
}

// Maelstrom polls a log until it has all, but reads a counter or set only once.
bool HasOneFinalRead(const harness::WorkloadSpec& workload) {
  return HasFinalReads(workload) && workload.kind != harness::WorkloadKind::kKafka;
}

std::string Shown(std::string_view line) {
  return internal::AsAscii(internal::Clipped(line, 400));
}

// A finding shows only the steps that have a mark.
void Tell(Effects<Maelstrom>& out, absl::FunctionRef<std::string()> line) {
  out.Note(Maelstrom::Mark::kTells);
  if (out.logs()) out.Log("{}", line());
}

// The first protocol error of a step is its violation. `run` shows only a summary and the story.
void Keep(ProtocolError found, std::optional<ProtocolError>& first, Effects<Maelstrom>& out) {
  for (const std::string& detail : found.details) Tell(out, [&] { return detail; });
  if (!first.has_value()) first = std::move(found);
}

// One step of a replica.
class ReplicaStep {
 public:
  ReplicaStep(const Context<Maelstrom>& context, Maelstrom::Replica& self,
              const Input<Maelstrom>& input, Effects<Maelstrom>& out)
      : context_(context),
        self_(self),
        input_(input),
        out_(out),
        inner_{input.now, input.entropy, Synced()} {}

  void Take() {
    self_.protocol_error.reset();
    const auto* const expire = std::get_if<Expire<Maelstrom>>(&input_.event);
    if (const auto* boot = std::get_if<Boot<Maelstrom>>(&input_.event)) {
      self_.node.reset(
          new binaries::Node({context_, KnobSet<Binaries>()}, {boot->disk, boot->incarnation}));
      // Programs seed random numbers with the time, so they must not all start at once.
      out_.SetTimer(Timer::kStart,
                    Duration(Between(input_.entropy, 0, ThePlan().timeout.microseconds() / 20)));
    } else if (const auto* receive = std::get_if<Receive<Maelstrom>>(&input_.event)) {
      Hear(receive->message);
    } else if (expire != nullptr && expire->timer == Timer::kStart) {
      GoOnStarting();
    } else {
      if (const auto* synced = std::get_if<Synced>(&input_.event)) inner_.event = *synced;
      if (expire != nullptr)
        inner_.event = Expire<Binaries>{static_cast<Binaries::Timer>(expire->timer)};
      Run([this] { self_.node->Take(inner_); });
    }
    CarryLines();
    self_.calls = self_.node->calls();
  }

 private:
  // Lets the program run until it waits, and takes over the effects of its kernel. Nodes have no
  // sockets between them, so segments are left out.
  void Run(absl::FunctionRef<void()> act) {
    Effects<Binaries> effects;
    std::vector<std::string> log;
    effects.LogTo(out_.logs() ? &log : nullptr);
    // A second report would replace the text that the first one points to.
    effects.Assert(out_.failed_claim().empty(), out_.failed_claim());
    binaries::Node& node = *self_.node;
    node.SetStalls(self_.stalls, self_.awaits == Awaits::kNothing);
    node.Run(inner_, self_.faults, effects, act);
    while (node.DrainOutput()) node.Run(inner_, self_.faults, effects, [&node] { node.Feed(""); });
    for (const auto& item : effects.items()) {
      const auto timer = static_cast<Timer>(item.timer);
      if (item.kind == EffectKind::kSetTimer) out_.SetTimer(timer, item.delay);
      if (item.kind == EffectKind::kCancelTimer) out_.CancelTimer(timer);
      if (item.kind == EffectKind::kWrite) out_.Write(effects.record(item));
      if (item.kind == EffectKind::kSync) out_.Sync(item.token);
    }
    if (!effects.marks().empty()) out_.Note(Maelstrom::Mark::kTells);
    for (const std::string& line : log) out_.Log("{}", line);
    out_.Assert(effects.failed_claim().empty(), effects.failed_claim());
  }

  void Feed(std::string_view src, std::string_view body) {
    const Line line = {std::string(src), NameOf(context_.self), std::string(body)};
    if (src.starts_with('c') && src != kStarter)
      context_.config.services.get()->BeginRequest(line.dest);
    Run([&] { self_.node->Feed(TextOf(line, self_.lines++)); });
  }

  void Refuse(const std::string& what, std::vector<std::string> details) {
    Keep({context_.self.ToString() + " " + what, std::move(details)}, self_.protocol_error, out_);
  }

  void GoOnStarting() {
    out_.SetTimer(Timer::kStart, ThePlan().timeout);
    if (self_.awaits == Awaits::kStart) {
      Run([this] {
        self_.node->StartProgram();
        self_.node->Tick();
      });
      self_.awaits = Awaits::kInit;
      Feed(kStarter,
           InitBody(context_.self, context_.replicas, static_cast<std::uint64_t>(self_.awaits)));
    } else if (++self_.timeouts ==
               (context_.config.has_load ? kTimeoutsToStartUnderLoad : kTimeoutsToStart)) {
      Refuse(
          "has not sent " + std::string(EnumName(self_.awaits)),
          {"It had " + std::to_string(self_.timeouts) +
           " timeouts for that. Does it end each message with a newline, and flush its output?"});
    }
  }

  void HearOfStart(const std::string& text, const std::string& body) {
    // Some libraries answer init besides the program.
    if (self_.awaits == Awaits::kNothing ||
        InReplyTo(body) != static_cast<std::uint64_t>(self_.awaits))
      return;
    const std::string wanted(EnumName(self_.awaits));
    if (StringMember(body, "type") != wanted)
      return Refuse("gave an answer of the wrong shape",
                    {Shown(text), R"(expected "type": ")" + wanted + "\""});
    any_node_has_started = true;
    if (self_.awaits == Awaits::kInit &&
        ThePlan().workload.kind == harness::WorkloadKind::kBroadcast) {
      self_.awaits = Awaits::kTopology;
      return Feed(kStarter, TopologyBody(TheOptions().topology, context_.replicas,
                                         static_cast<std::uint64_t>(self_.awaits)));
    }
    self_.awaits = Awaits::kNothing;
    out_.CancelTimer(Timer::kStart);
  }

  void Hear(const Message& message) {
    if (!message.to_service.has_value()) return self_.kept.push_back(message);
    const std::string service(EnumName(*message.to_service));
    const std::optional<Services::Reply> reply = context_.config.services.get()->Answer(
        {*message.to_service, message.src, message.body.json(), input_.now,
         ThePlan().timeout * kTimeoutsOfLag, input_.entropy, HasOneFinalRead(ThePlan().workload)});
    if (!reply.has_value()) return;
    Tell(out_, [&] {
      if (reply->latest.empty()) return service + " answers " + Shown(reply->body);
      return Tagged(internal::LineKind::kStaleAnswer,
                    service + " answers " + Shown(reply->body) +
                        ", which is stale: the latest value of key " +
                        Shown(Member(message.body.json(), "key")) + " was " + Shown(reply->latest));
    });
    const std::optional<NodeId> asker = NodeCalled(message.src);
    out_.Send(asker.value_or(context_.self), MessageOf(service, reply->body));
  }

  // A program may need a service in order to start, and if it takes long, perhaps its peers.
  bool IsReadyFor(const Message& message) const {
    const std::optional<NodeId> sender = NodeCalled(message.src);
    if (!sender.has_value()) return self_.awaits != Awaits::kStart;
    return self_.awaits == Awaits::kNothing || (self_.timeouts > 0 && !sender->is_client());
  }

  bool Exists(const std::string& name) const {
    const std::optional<NodeId> node = NodeCalled(name);
    return name == kStarter || ParseEnum<Service>(name).has_value() ||
           (node.has_value() &&
            node->index() < (node->is_client() ? context_.clients : context_.replicas));
  }

  void Send(const std::string& text) {
    const absl::StatusOr<Line> line = ReadLine(text);
    const auto refuse = [&](const std::string& why) {
      Refuse("printed a line that is no message", {Shown(text), why});
    };
    if (!line.ok()) return refuse(std::string(line.status().message()));
    for (const std::string& name : {line->src, line->dest}) {
      if (!Exists(name)) return refuse("there is no node, client or service '" + Shown(name) + "'");
    }
    const std::optional<NodeId> to = NodeCalled(line->dest);
    const bool is_answer = line->dest.starts_with('c');
    if (is_answer && !InReplyTo(line->body).has_value())
      return Refuse("gave an answer of the wrong shape",
                    {Shown(text), R"(expected "in_reply_to": the msg_id of the request)"});
    if (line->dest == kStarter) return HearOfStart(text, line->body);
    if (is_answer) context_.config.services.get()->EndRequest(NameOf(context_.self));
    if (const std::string type(StringMember(line->body, "type"));
        PlaceOfType(type) == 0 && IsNameOfType(type))
      self_.node->startup().notes.Note(internal::CaveatKind::kUnnamedMessage, type);
    if (!is_answer) Tell(out_, [&] { return "sends " + line->dest + " " + Shown(line->body); });
    const std::optional<Service> service = ParseEnum<Service>(line->dest);
    // A service answers whoever is named as the sender, and nobody would take this answer.
    if (service.has_value() && line->src == kStarter) return;
    out_.Send(to.value_or(context_.self), MessageOf(line->src, line->body, service));
  }

  // Both ways, until the program has nothing more to say.
  void CarryLines() {
    while (true) {
      while (const std::optional<std::string> line = self_.node->TakeLine()) Send(*line);
      const auto next =
          std::ranges::find_if(self_.kept, [this](const Message& one) { return IsReadyFor(one); });
      if (next == self_.kept.end()) return;
      Feed(next->src, next->body.json());
      self_.kept.erase(next);
    }
  }

  const Context<Maelstrom>& context_;
  Maelstrom::Replica& self_;
  const Input<Maelstrom>& input_;
  Effects<Maelstrom>& out_;
  Input<Binaries> inner_;  // the same input, as far as the kernel needs it
};

// Carries the requests of the harness's client. `heard` is the reply in this step's input.
struct Carrier {
  NodeId self;
  std::optional<harness::Heard<harness::Result>> heard = {};

  Message RequestOf(const harness::Client<harness::Operation>& client) const {
    return MessageOf(NameOf(self), RequestBody(client.operation, client.number));
  }
  auto ReplyIn(const Message&) const { return heard; }
  static Timer TimerOf(harness::Wait) { return Timer::kAskAgain; }
};

// A share of requests is Maelstrom's only if each client keeps to its node during the load, and
// goes on to its next operation after an error.
bool MeasuresShare(const Context<Maelstrom>& context, LocalTime now) {
  const Options& options = TheOptions();
  return context.config.has_load && options.availability.value_or(1) < 1 &&
         options.load.has_value() && now < LocalTime() + options.load->times.ends;
}

bool HasRested(const Context<Maelstrom>& context, LocalTime now) {
  const std::optional<Load>& load = TheOptions().load;
  return context.config.has_load && load.has_value() && now >= LocalTime() + load->times.heals;
}

// Maelstrom's clients stay with one node, and a program may rest its promise about sessions on
// that. Elsewhere a client that moves finds more.
// Final reads ask every node, as those of Maelstrom's clients do together.
ReplicaSet ServersOf(const Context<Maelstrom>& context, LocalTime now, bool has_operation) {
  const harness::Promise promise = ThePlan().workload.promise;
  if (promise != harness::Promise::kSessionSerializable &&
      promise != harness::Promise::kSessionSnapshotIsolation && !MeasuresShare(context, now) &&
      !(context.config.clients_stay && has_operation))
    return context.all_replicas();
  ReplicaSet own;
  own.Add(harness::FirstToAsk(context));
  return own;
}

}  // namespace

void Maelstrom::Step(const Context<Maelstrom>& context, Replica& self,
                     const Input<Maelstrom>& input, Effects<Maelstrom>& out) {
  ReplicaStep(context, self, input, out).Take();
}

void Maelstrom::Step(const Context<Maelstrom>& context, Client& self, const Input<Maelstrom>& input,
                     Effects<Maelstrom>& out) {
  self.protocol_error.reset();
  Carrier carrier{context.self};
  absl::StatusOr<Result> result;
  const auto* const receive = std::get_if<Receive<Maelstrom>>(&input.event);
  if (receive != nullptr && InReplyTo(receive->message.body.json()) == self.number) {
    const std::string_view body = receive->message.body.json();
    const std::string from = receive->from.ToString();
    result = ReadReply(body, Harness().kind, self.operation.type);
    if (result.ok()) {
      Tell(out, [&] {
        return from + " answers " + self.operation.ToString() + ": " +
               (result->outcome == harness::Outcome::kOk ? result->ToString() : Shown(body));
      });
      carrier.heard = {
          self.number, IsAnswer(result->outcome) ? &*result : nullptr,
          IsUnknown(result->outcome) || (self.waits && MeasuresShare(context, input.now))};
    } else {
      Keep({from + " gave an answer of the wrong shape",
            {"the request: " + RequestBody(self.operation, self.number),
             "the answer: " + Shown(body), std::string(result.status().message())}},
           self.protocol_error, out);
    }
  }
  const bool has_operation = self.waits || std::holds_alternative<Invoke<Maelstrom>>(input.event);
  auto settings = harness::ClientSettings::InRounds(ServersOf(context, input.now, has_operation),
                                                    ThePlan().timeout, /*repeats=*/false);
  settings.numbers_restarts = true;
  if (context.config.waits_as_maelstrom) settings.patience = ThePlan().timeout * 5;
  // A round of final reads asks all nodes. With a client for each, they would cost more than the
  // load.
  if (context.config.has_load && context.self.index() > 0) {
    harness::StepClient(settings, carrier, context, self, input, out);
  } else {
    const bool waited = self.waits;
    harness::StepClient(Harness(), settings, carrier, context, self, input, out);
    // The nodes have had their rest, so the final read comes as soon as the other clients are done.
    if (waited && !self.waits && HasFinalReads(Harness()) && HasRested(context, input.now))
      out.SetTimer(Timer::kAskAgain, Duration(ThePlan().timeout.microseconds() / 2));
  }
  for (const auto& item : out.items()) {
    if (item.kind == EffectKind::kSend && self.waits)
      Tell(out, [&] {
        return Tagged(internal::LineKind::kRoutine,
                      "asks " + item.to.ToString() + " " + self.operation.ToString());
      });
    if (item.kind == EffectKind::kGiveUp)
      Tell(out, [&] { return "gives up " + self.operation.ToString(); });
  }
}

// Maelstrom has any number of keys, and its values are unique only within a key. So a client
// sometimes repeats its previous operation on other keys: k7 to k9 at first, then k14 to k16, and
// so on. Lists get their further keys from harness::Aim, so here they only swap the first three.
harness::Operation Maelstrom::DrawOperation(const Cluster<Maelstrom>& cluster, std::uint64_t key,
                                            std::uint16_t client, std::uint64_t index) {
  Operation operation =
      harness::DrawOperationOf(Harness().kind, key, cluster.clients, client, index);
  constexpr std::uint64_t kFirstRepetition = 4;
  if (cluster.config.has_more_keys && index >= kFirstRepetition &&
      Chance(Draw(Draw(SubKey(key, "other keys"), client), index), kMillion / 4)) {
    operation = harness::DrawOperationOf(Harness().kind, key, cluster.clients, client, index - 1);
    const bool has_lists = Harness().kind == harness::WorkloadKind::kTxnListAppend;
    RenumberKeys(operation, [&](std::uint64_t number) {
      return has_lists ? (number + 1) % harness::kDrawnKeys.size()
                       : number + 7 * std::bit_width(index / kFirstRepetition);
    });
  }
  if (TheOptions().subtracts && operation.delta.has_value() &&
      Chance(Draw(Draw(SubKey(key, "sign"), client), index), kMillion / 2))
    operation.delta = -*operation.delta;
  if (cluster.config.adds_zero && operation.delta.has_value() &&
      Chance(Draw(Draw(SubKey(key, "zero"), client), index), kMillion / 5))
    operation.delta = 0;
  return operation;
}

absl::Status Maelstrom::ValidateOperation(const Cluster<Maelstrom>&, const Operation& operation) {
  absl::Status status = harness::CheckFields(Harness().kind, operation);
  status.Update(CheckKeys(operation));
  return status;
}

void Maelstrom::Vary(std::uint64_t, Cluster<Maelstrom>& cluster, const FixedSettings& fixed) {
  if (!fixed.replicas) cluster.replicas = TheOptions().node_count;
  cluster.config.programs = ThePlan().programs;
  cluster.config.has_more_keys = Harness().kind == harness::WorkloadKind::kKv ||
                                 Harness().kind == harness::WorkloadKind::kKafka ||
                                 HasTransactions(Harness().kind);
  cluster.config.adds_zero = Harness().kind == harness::WorkloadKind::kCounter;
  cluster.config.waits_as_maelstrom =
      TheOptions().load.has_value() || TheOptions().availability.has_value();
  if (TheOptions().availability == 1.0) cluster.config.availability = Available::kTotal;
}

void Message::AddTo(Hasher& hasher) const {
  AddFingerprint(hasher, src);
  AddFingerprint(hasher, to_service);
  body.AddTo(hasher);
}

std::string Message::ToString() const {
  const std::string service = to_service.has_value() ? " to " + std::string(EnumName(*to_service))
                              : ParseEnum<Service>(src).has_value() ? " from " + src
                                                                    : "";
  return std::string(DeclaredTypes()[type]) +
         (body.json().starts_with('{') ? body.ToString() : "{" + body.ToString() + "}") + service;
}

void Message::WriteData(internal::ValueWriter& out) const {
  out.BeginAlternative(DeclaredTypes()[type], type);
  body.WriteData(out);
  out.End();
}

}  // namespace stampede::maelstrom
