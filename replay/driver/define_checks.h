// STAMPEDE_DEFINE_CHECKS(P) compiles P's invariants. No other source needs to include them. See
// define_driver.h.
#ifndef STAMPEDE_REPLAY_DRIVER_DEFINE_CHECKS_H_
#define STAMPEDE_REPLAY_DRIVER_DEFINE_CHECKS_H_

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/invariants/client_history.h"
#include "stampede/invariants/invariants_of.h"
#include "stampede/invariants/linearizability/history_of.h"
#include "stampede/replay/driver/protocol_table.h"
#include "stampede/sim/typed/protocol_checks.h"

namespace stampede::internal {

template <class P, class Checks>
class DriverChecks final : public ProtocolChecks<P, Checks, AnyDriverChecks> {
 public:
  using ProtocolChecks<P, Checks, AnyDriverChecks>::ProtocolChecks;
  using Event = AnyDriverChecks::Event;

  std::unique_ptr<AnyDriverChecks> Clone() const override {
    return std::unique_ptr<AnyDriverChecks>(new DriverChecks(*this));
  }

  std::vector<InvariantInfo> List() const override { return Checks::List(); }
  std::vector<std::string_view> Judges() const override {
    if constexpr (requires { Checks::Judges(); }) return Checks::Judges();
    return {};
  }
  bool Disable(std::string_view name) override { return this->get().Disable(std::string(name)); }
  std::vector<std::string> disabled() const override { return this->get().disabled(); }
  std::vector<std::pair<std::string, std::string>> Describe() const override {
    if constexpr (requires { this->get().Describe(); }) return this->get().Describe();
    return {};
  }

  bool IsChecked([[maybe_unused]] std::string_view name) const override {
    if constexpr (requires { this->get().IsChecked(name); }) return this->get().IsChecked(name);
    return false;
  }

  void ListMembers([[maybe_unused]] std::vector<ListedClass>& classes) const override {
    if constexpr (requires { Checks::ListMembers(classes); }) Checks::ListMembers(classes);
  }

  std::optional<std::size_t> CountEvents() const override {
    if constexpr (kHasClients<P>) {
      if (!history().complete()) return std::nullopt;
      return history().events().size();
    }
    return 0;
  }
  Event EventAt([[maybe_unused]] std::size_t place) const override {
    if constexpr (kHasClients<P>) {
      const auto& event = history().at(place);
      return {static_cast<Event::Kind>(event.what.index()), event.client, event.operation};
    }
    return {};
  }
  void WriteAnswer([[maybe_unused]] std::size_t place,
                   [[maybe_unused]] ValueWriter& out) const override {
    if constexpr (kHasClients<P>)
      WriteValue(out, std::get<Answer>(history().at(place).what).result);
  }
  std::optional<linearizability::ModelKind> Model(
      [[maybe_unused]] const AnyNodes& nodes) const override {
    if constexpr (kHasModel)
      return HistoryOf<P>::Model(ProtocolNodes<P>::Of(nodes).options().cluster);
    return std::nullopt;
  }
  std::string HistoryOfWorkload() const override {
    if constexpr (requires { this->get().HistoryOfWorkload(); })
      return this->get().HistoryOfWorkload();
    return "";
  }
  bool Translate([[maybe_unused]] std::size_t place,
                 [[maybe_unused]] linearizability::History& values,
                 [[maybe_unused]] linearizability::Event& event) const override {
    if constexpr (kHasModel) {
      const auto& what = history().at(place).what;
      if (const auto* asked = std::get_if<Invocation>(&what))
        return HistoryOf<P>::Asked(asked->operation, values, event);
      HistoryOf<P>::Answered(std::get<Answer>(what).result, values, event);
    }
    return true;
  }

 private:
  using Invocation = typename ClientHistory<P>::Invocation;
  using Answer = typename ClientHistory<P>::Answer;
  static constexpr bool kHasModel = kHasClients<P> && requires(const Cluster<P>& cluster) {
    HistoryOf<P>::Model(cluster);
  };

  const auto& history() const { return this->get().ghost().history; }
};

template <class P, class Checks>
std::unique_ptr<AnyDriverChecks> NewChecks(Checks checks) {
  return std::unique_ptr<AnyDriverChecks>(new DriverChecks<P, Checks>(std::move(checks)));
}

template <class P>
std::unique_ptr<AnyDriverChecks> NewDeclaredChecks() {
  constexpr bool kHasType = requires {
    typename InvariantsOf<P>::Type;
  };
  static_assert(kHasType,
                "InvariantsOf needs `using Type = InvariantSet<...>`. If that line has an error, a "
                "name of the namespace stampede may hide yours: qualify it, as in ::Name");
  if constexpr (kHasType) {
    return std::unique_ptr<AnyDriverChecks>(new DriverChecks<P, typename ChecksOf<P>::Type>());
  } else {
    return nullptr;
  }
}

}  // namespace stampede::internal

// Use it at global scope.
#define STAMPEDE_DEFINE_CHECKS(P)                               \
  template std::unique_ptr<stampede::internal::AnyDriverChecks> \
  stampede::internal::NewDeclaredChecks<P>()

#endif  // STAMPEDE_REPLAY_DRIVER_DEFINE_CHECKS_H_
