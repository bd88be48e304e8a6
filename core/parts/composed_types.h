// The messages, timers, marks, knobs and disk of a composed protocol: its own and those of its
// parts.
#ifndef STAMPEDE_CORE_PARTS_COMPOSED_TYPES_H_
#define STAMPEDE_CORE_PARTS_COMPOSED_TYPES_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/fingerprint.h"
#include "stampede/core/parts/part.h"
#include "stampede/core/values/value_writer.h"

namespace stampede::internal {

// `kNames` with "part." before each.
template <class Part, const auto& kNames>
struct Prefixed {
  static constexpr std::size_t kLetters = [] {
    std::size_t letters = 0;
    for (const std::string_view name : kNames) letters += Part::kName.size() + 1 + name.size();
    return letters;
  }();
  static constexpr auto kText = [] {
    std::array<char, kLetters + 1> text{};
    auto end = text.begin();
    for (const std::string_view name : kNames) {
      end = std::copy(Part::kName.begin(), Part::kName.end(), end);
      *end++ = '.';
      end = std::copy(name.begin(), name.end(), end);
    }
    return text;
  }();
  static constexpr auto kAll = [] {
    std::array<std::string_view, kNames.size()> all{};
    std::size_t at = 0;
    std::size_t place = 0;
    for (std::string_view& name : all) {
      name = {kText.data() + at, Part::kName.size() + 1 + kNames[place++].size()};
      at += name.size();
    }
    return all;
  }();
};
template <class E>
inline constexpr auto kEnumNames = EnumNames(E{});
template <class P>
inline constexpr auto kMessageNames = MessageTypeNames<P>();

template <class P>
inline constexpr std::size_t kCountHighlights = 0;
template <class P>
requires has::kHighlights<P>
inline constexpr std::size_t kCountHighlights<P> = P::kHighlights.size();

// Which group's business a message is. A replica may be a member and have a session as well.
struct PartRoute {
  std::uint8_t group = 0;
  bool from_session = false;
  bool to_session = false;
  NodeShift shift;
  STAMPEDE_FIELDS(PartRoute, group, from_session, to_session, shift)
};

// Message number `kType` of a part, on its way. Its text and JSON are those of `message`.
template <class Part, std::size_t kType>
struct PartMessage {
  using Inner = std::variant_alternative_t<kType, typename Part::Protocol::Message>;
  Inner message;
  PartRoute route;

  static constexpr std::string_view kTypeName =
      Prefixed<Part, kMessageNames<typename Part::Protocol>>::kAll[kType];
  static constexpr auto FieldNames() { return Names("message", "route"); }
  auto Fields() const { return std::tie(message, route); }
  auto Fields() { return std::tie(message, route); }
  friend bool operator==(const PartMessage&, const PartMessage&) = default;

  typename Part::Protocol::Message Unwrapped() const {
    return typename Part::Protocol::Message(std::in_place_index<kType>, message);
  }
  void WriteData(ValueWriter& out) const { WriteShifted(out, route.shift, message); }
  std::string ToString() const {
    return std::string(Part::kName) + "." + RenameNodesIn(Show(message), route.shift);
  }
};

template <class Part>
struct PartTimer {
  TimerOf<typename Part::Protocol> timer{};
  std::optional<std::uint8_t> session;  // with this group; none: the timer is the member's
  STAMPEDE_FIELDS(PartTimer, timer, session)

  static constexpr auto kTimerKinds = Prefixed<Part, kTimerNames<typename Part::Protocol>>::kAll;
  std::size_t timer_kind() const { return KindOfTimer(timer); }
  std::string ToString() const {
    return std::string(Part::kName) + "." + Show(timer) +
           (session.has_value() ? "{group " + std::to_string(*session) + "}" : "");
  }
};

template <class... Variants>
struct JoinedVariants;
template <class... Types>
struct JoinedVariants<std::variant<Types...>> {
  using Type = std::variant<Types...>;
};
template <class... First, class... Second, class... Rest>
struct JoinedVariants<std::variant<First...>, std::variant<Second...>, Rest...>
    : JoinedVariants<std::variant<First..., Second...>, Rest...> {};
template <class Second, class... Rest>
struct JoinedVariants<NoMessages*, Second, Rest...> : JoinedVariants<Second, Rest...> {};

template <class Part, std::size_t... kType>
std::variant<PartMessage<Part, kType>...>* MessagesOfPart(std::index_sequence<kType...>);
template <class Part>
using MessagesOf = std::remove_pointer_t<decltype(MessagesOfPart<Part>(
    std::make_index_sequence<MessageTypeCount<typename Part::Protocol>()>()))>;

// A step that a part took inside a node's step.
template <class Inner>
struct InnerStep {
  std::uint8_t group = 0;
  NodeId node;                   // as the part names it
  std::size_t first_effect = 0;  // how many effects the node's step had before
  Input<Inner> input;
  Effects<Inner> effects;
  ClientOf<Inner> client;  // after the step, if that of a session
};

// Keeps its memory from step to step.
template <class Part>
class InnerSteps {
 public:
  using Step = InnerStep<typename Part::Protocol>;
  std::size_t size() const { return size_; }
  const Step& operator[](std::size_t place) const { return steps_[place]; }
  Step& back() { return steps_[size_ - 1]; }
  Step& Add() {
    if (size_ == steps_.size()) steps_.emplace_back();
    return steps_[size_++];
  }
  void Clear() { size_ = 0; }

 private:
  std::vector<Step> steps_;
  std::size_t size_ = 0;
};

template <class Own, class... Parts>
struct ComposedTypes {
  // The place of a part among the parts, from 1. The protocol itself has 0.
  template <class Part>
  static constexpr std::size_t kPlace = [] {
    constexpr std::array<bool, sizeof...(Parts)> kIs = {std::same_as<Part, Parts>...};
    return static_cast<std::size_t>(std::find(kIs.begin(), kIs.end(), true) - kIs.begin()) + 1;
  }();
  // The sum of the counts before that place.
  template <class Part>
  static constexpr std::size_t Before(const std::array<std::size_t, sizeof...(Parts) + 1>& counts) {
    std::size_t sum = 0;
    for (std::size_t i = 0; i < kPlace<Part>; ++i) sum += counts[i];
    return sum;
  }

  static constexpr bool kSendsItself = !std::same_as<typename Own::Message, NoMessages>;
  static constexpr bool kPartsHearOfBreaks =
      (kHearsOfBreaks<typename Parts::Protocol::Message> || ...);
  // The network sends the notice to the node as a whole.
  using Notice = std::conditional_t<kPartsHearOfBreaks && !kHearsOfBreaks<typename Own::Message>,
                                    std::variant<ConnectionBroke>, std::variant<>>;
  using Message =
      typename JoinedVariants<std::conditional_t<kSendsItself, typename Own::Message, NoMessages*>,
                              MessagesOf<Parts>..., Notice>::Type;
  template <class Part>
  static constexpr std::size_t kFirstMessage =
      Before<Part>({kSendsItself ? MessageTypeCount<Own>() : 0,
                    MessageTypeCount<typename Parts::Protocol>()...});

  using Timer = std::variant<TimerOf<Own>, PartTimer<Parts>...>;

  enum class Mark : std::uint8_t {};
  friend constexpr auto EnumNames(Mark) {
    return JoinedNames(kEnumNames<MarkOf<Own>>,
                       Prefixed<Parts, kEnumNames<MarkOf<typename Parts::Protocol>>>::kAll...);
  }
  template <class Part>
  static constexpr std::size_t kFirstMark =
      Before<Part>({EnumCount<MarkOf<Own>>(), EnumCount<MarkOf<typename Parts::Protocol>>()...});

  static constexpr auto Highlights() {
    std::array<std::pair<Mark, std::string_view>,
               kCountHighlights<Own> + (kCountHighlights<typename Parts::Protocol> + ...)>
        all{};
    [[maybe_unused]] auto next = all.begin();
    const auto add = [&]<class Inner>([[maybe_unused]] std::size_t first) {
      if constexpr (kCountHighlights < Inner >> 0) {
        for (const auto& [mark, label] : Inner::kHighlights)
          *next++ = {static_cast<Mark>(first + static_cast<std::size_t>(mark)), label};
      }
    };
    add.template operator()<Own>(0);
    (add.template operator()<typename Parts::Protocol>(kFirstMark<Parts>), ...);
    return all;
  }

  enum class Knob : std::uint8_t {};
  friend constexpr auto EnumNames(Knob) {
    return JoinedNames(kEnumNames<KnobOf<Own>>,
                       Prefixed<Parts, kEnumNames<KnobOf<typename Parts::Protocol>>>::kAll...);
  }
  template <class Part>
  static constexpr std::size_t kFirstKnob =
      Before<Part>({EnumCount<KnobOf<Own>>(), EnumCount<KnobOf<typename Parts::Protocol>>()...});

  struct Durable {
    DurableOf<Own> own{};
    std::tuple<DurableOf<typename Parts::Protocol>...> parts;

    static constexpr bool kHasShares = true;  // it is written by ShareEdit
    static constexpr std::string_view kTypeName = "Durable";
    static constexpr auto FieldNames() { return Names("own", Parts::kName...); }
    auto Fields() const { return std::tie(own, std::get<kPlace<Parts> - 1>(parts)...); }
    auto Fields() { return std::tie(own, std::get<kPlace<Parts> - 1>(parts)...); }
    friend bool operator==(const Durable&, const Durable&) = default;
  };

  struct StepsOfParts {
    Effects<Own> own;
    std::tuple<InnerSteps<Parts>...> parts;
    void Clear() { (std::get<InnerSteps<Parts>>(parts).Clear(), ...); }
  };

  template <class Part>
  static const InnerSteps<Part>& StepsOf(const StepsOfParts& steps) {
    return std::get<InnerSteps<Part>>(steps.parts);
  }

  // The cluster that a part has in a group, with its knobs. `scene` is a Cluster or a Context.
  template <class Part>
  static Cluster<typename Part::Protocol> ClusterOf(const auto& scene, const ReplicaGroup& group) {
    auto cluster = Part::ClusterOf(scene, group);
    cluster.knobs = KnobsOf<typename Part::Protocol>(scene.knobs.bits(), kFirstKnob<Part>);
    return cluster;
  }
  template <class Inner>
  static KnobSet<Inner> KnobsOf(std::uint64_t bits, std::size_t first) {
    KnobSet<Inner> knobs;
    if (first < 64)
      knobs.SetBits(bits >> first & ReplicaSet::First(EnumCount<KnobOf<Inner>>()).bits());
    return knobs;
  }
};

// Writes the share of the disk that is field number `kPlace`: all of it, or an edit of it.
template <class Durable, std::size_t kPlace, class Share>
class ShareEdit final : public AnyEdit<Durable> {
 public:
  ShareEdit(const Share& record, const DiskEdit<Share>* given)
      : write_(record, given != nullptr ? *given : DiskEdit<Share>()) {
    this->digest = Mix(kPlace, edit() ? edit().digest() : Fingerprint(record));
  }
  void ApplyTo(Durable& disk) const override {
    Share& share = std::get<kPlace>(disk.Fields());
    edit() ? edit().ApplyTo(share) : void(share = std::get<0>(write_));
  }
  void WriteData(ValueWriter& out) const override {
    out.BeginObject();
    out.Key(kFieldNames<Durable>[kPlace]);
    edit() ? edit().WriteData(out) : WriteValue(out, std::get<0>(write_));
    out.End();
  }
  EditParts Parts() const override { return {EditParts::Verb::kShare, kPlace, &write_}; }
  void AddOrders(std::vector<EditOrder>& orders) const override {
    if (!edit()) return orders.push_back({kPlace + 1, kPlace + 1});
    std::size_t at = orders.size();
    for (edit().AddOrders(orders); at < orders.size(); ++at) {
      for (std::uint64_t* number : {&orders[at].order, &orders[at].replaces})
        *number = *number == 0 ? 0 : *number << 8 | (kPlace + 1);
    }
  }

 private:
  const DiskEdit<Share>& edit() const { return std::get<1>(write_); }

  std::tuple<Share, DiskEdit<Share>> write_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_PARTS_COMPOSED_TYPES_H_
