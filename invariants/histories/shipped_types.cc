#include "stampede/histories/shipped_types.h"

#include <cstdint>
#include <optional>
#include <string>

#include "stampede/core/hash.h"
#include "stampede/histories/read/direct_types.h"
#include "stampede/histories/read/notation.h"

namespace stampede {
namespace {

// One key of the key-value store of MIT's 6.5840 (2025). A put names the version that it replaces,
// and does nothing if the key has another version. A missing key has version 0.
struct VersionedStore {
  static constexpr std::string_view kName = kVersionedStore;
  static constexpr OperationDescription kOperations[] = {
      {"get", "[VALUE, VERSION], or null where the key is not there"},
      {"put [VALUE, VERSION]",
       "nothing; fail where the version was another one, \"maybe\" where it was sent twice"}};
  static constexpr bool kTakesVersion = true;

  struct State {
    std::string value;
    std::int64_t version = 0;
    friend bool operator==(const State&, const State&) = default;
  };
  struct Operation {
    bool puts = false;
    State wanted;
  };
  struct Observation {
    enum class Kind : std::uint8_t {
      kDone,      // the put succeeded, or the get saw `state`
      kSawValue,  // the get reported a value but no version
      kOtherVersion,
      kNoKey,  // the put named a version, but the key was missing
      kMaybe,  // the put either succeeded or found another version
    };
    Kind kind = Kind::kDone;
    State state;
  };

  static std::optional<State> ReadState(const Datum& value) {
    State state;
    const Datum* text = &value;
    if (value.is_list()) {
      const auto version = value.items.size() == 2 ? value.items[1].AsNumber() : std::nullopt;
      if (!version.has_value() || *version < 0) return std::nullopt;
      state.version = *version;
      text = &value.items[0];
    }
    if (text->is_list() || text->is_map()) return std::nullopt;
    if (!text->is_nil()) state.value = NameOf(*text);
    return state;
  }

  std::optional<Operation> ReadOperation(std::string_view name, const Datum& value) const {
    if (name == "get") return Operation();
    const auto state = ReadState(value);
    return state.has_value() ? std::optional(Operation{true, *state}) : std::nullopt;
  }
  std::optional<Observation> ReadAnswer(const Operation& operation, const Datum& value) const {
    using enum Observation::Kind;
    if (operation.puts) return Observation{value.text == "maybe" ? kMaybe : kDone, {}};
    const auto state = ReadState(value);
    if (!state.has_value()) return std::nullopt;
    return Observation{value.is_nil() || value.is_list() ? kDone : kSawValue, *state};
  }
  std::optional<Observation> ReadFailure(const Operation& operation, const Datum& value) const {
    if (!operation.puts) return std::nullopt;
    const bool no_key = value.text == "no key";
    return Observation{no_key ? Observation::Kind::kNoKey : Observation::Kind::kOtherVersion, {}};
  }

  State Initial() const { return {}; }

  std::optional<State> Step(const State& state, const Operation& operation,
                            const Observation* seen) const {
    using enum Observation::Kind;
    if (!operation.puts) {
      if (seen == nullptr) return state;
      const bool same =
          seen->kind == kSawValue ? seen->state.value == state.value : seen->state == state;
      return same ? std::optional(state) : std::nullopt;
    }
    const bool takes_place = operation.wanted.version == state.version;
    const State after = takes_place ? State{operation.wanted.value, state.version + 1} : state;
    if (seen == nullptr || seen->kind == kMaybe) return after;
    const bool fits = seen->kind == kDone    ? takes_place
                      : seen->kind == kNoKey ? !takes_place && state.version == 0
                                             : !takes_place;
    return fits ? std::optional(after) : std::nullopt;
  }

  bool IsRead(const Operation& operation, const Observation* seen) const {
    using enum Observation::Kind;
    return !operation.puts ||
           (seen != nullptr && (seen->kind == kOtherVersion || seen->kind == kNoKey));
  }
  std::optional<State> Needs(const Operation& operation, const Observation& seen) const {
    if (operation.puts || seen.kind != Observation::Kind::kDone) return std::nullopt;
    return seen.state;
  }
  std::optional<State> Pins(const Operation& operation, const Observation& seen) const {
    if (!operation.puts || seen.kind != Observation::Kind::kDone) return Needs(operation, seen);
    return State{operation.wanted.value, operation.wanted.version + 1};
  }

  std::uint64_t Hash(const State& state) const {
    Hasher hash;
    hash.Add(static_cast<std::uint64_t>(state.version));
    hash.Add(state.value);
    return hash.value();
  }
  std::string Show(const State& state) const {
    if (state.version == 0) return "not there";
    return JsonQuoted(state.value) + " of version " + std::to_string(state.version);
  }
};

}  // namespace

const std::vector<ShippedType>& ShippedTypes() {
  static const auto& types = *new std::vector<ShippedType>{
      {OwnType::Of(VersionedStore()),
       "a key of a store whose puts name the version that they replace, 0 at first"},
      {linearizability::UniqueIdsType(), "a source of ids, of which no two are equal"},
      {linearizability::OffsetLogType(),
       "a log whose offsets may have gaps, and its committed offset"},
      {linearizability::FencedLockType(),
       "a lock whose leases may end at any time, and what its tokens protect"}};
  return types;
}

const OwnType* FindShippedType(std::string_view name) {
  for (const ShippedType& shipped : ShippedTypes()) {
    if (shipped.type.name == name) return &shipped.type;
  }
  return nullptr;
}

std::vector<std::string_view> NamesOfTypes() {
  const auto names = EnumNames(linearizability::ModelKind{});
  std::vector<std::string_view> all(names.begin(), names.end());
  for (const ShippedType& shipped : ShippedTypes()) all.push_back(shipped.type.name);
  return all;
}

}  // namespace stampede
