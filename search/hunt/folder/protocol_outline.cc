#include "stampede/hunt/folder/protocol_outline.h"

#include <algorithm>
#include <string_view>

#include "stampede/core/internal/node_language.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

template <class To, class Names>
std::vector<To> NamesAs(const Names& names) {
  return {names.begin(), names.end()};
}

class OutlinedProtocol final : public ProtocolDriver {
 public:
  OutlinedProtocol(std::string name, ProtocolOutline outline)
      : name_(std::move(name)), outline_(std::move(outline)) {
    for (const auto& [role, wipes] : outline_.roles)
      roles_.push_back({.name = role, .wipes = wipes});
    if (Has("object-store") && !roles_.empty()) roles_[0].store = StoreKind::kConsistent;
    vocabulary_.roles = roles_;
    vocabulary_.actions = Has("actions") ? 1 : 0;
    vocabulary_.versions.newest = vocabulary_.versions.oldest + (Has("versions") ? 1 : 0);
    vocabulary_.traits = {.steps_are_opaque = Has("binaries"),
                          .has_threads = Has("threads"),
                          .has_server_faults = Has("servers")};
  }

  std::string_view name() const override { return name_; }
  std::string_view title() const override { return outline_.title; }
  std::vector<std::string_view> marks() const override {
    return NamesAs<std::string_view>(outline_.marks);
  }
  std::vector<std::string_view> statuses() const override {
    return NamesAs<std::string_view>(outline_.statuses);
  }
  Vocabulary vocabulary() const override { return vocabulary_; }
  bool has_files() const override { return Has("files"); }
  bool has_wall_clock() const override { return Has("wall-clock"); }
  bool has_load() const override { return Has("load"); }
  bool has_disks() const override { return Has("disks"); }

  // Only runs need the rest. The caveats that follow from it are stored in HuntConditions.
  bool has_clients() const override { return false; }
  std::span<const DefectInfo> defects() const override { return {}; }
  std::vector<InvariantInfo> invariants() const override { return {}; }
  std::vector<std::pair<std::size_t, std::string_view>> highlights() const override { return {}; }
  std::vector<SettingInfo> settings() const override { return {}; }
  std::vector<std::string_view> knobs() const override { return {}; }
  Network network() const override { return {}; }
  std::string usual_config() const override { return "{}"; }
  SwarmShape ShapeOf(const RunSpec&) const override { return {}; }
  absl::StatusOr<std::unique_ptr<SeededRuns>> Open(const RunChoices&) const override {
    return CannotRun();
  }
  absl::StatusOr<std::unique_ptr<AnyRun>> Begin(const RunSpec&, RunStart,
                                                const std::string&) const override {
    return CannotRun();
  }
  absl::Status CheckOperation(const RunSpec&, const std::string&,
                              const std::string&) const override {
    return CannotRun();
  }

 private:
  bool Has(std::string_view feature) const {
    return std::ranges::count(outline_.features, feature) > 0;
  }
  static absl::Status CannotRun() {
    return absl::FailedPreconditionError("the programs under test are not loaded");
  }

  const std::string name_;
  const ProtocolOutline outline_;
  const std::vector<std::string_view> messages_ = NamesAs<std::string_view>(outline_.messages);
  const std::vector<std::string_view> timers_ = NamesAs<std::string_view>(outline_.timers);
  std::vector<LayoutRole> roles_;
  Vocabulary vocabulary_{messages_, timers_};
};

}  // namespace

ProtocolOutline OutlineOf(const ProtocolDriver& protocol) {
  const Vocabulary vocabulary = protocol.vocabulary();
  ProtocolOutline outline;
  outline.title = protocol.title();
  outline.language = static_cast<std::uint8_t>(LanguageOfNodes());
  outline.messages = NamesAs<std::string>(vocabulary.messages);
  outline.timers = NamesAs<std::string>(vocabulary.timers);
  outline.marks = NamesAs<std::string>(protocol.marks());
  outline.statuses = NamesAs<std::string>(protocol.statuses());
  for (const LayoutRole& role : vocabulary.roles) outline.roles.emplace_back(role.name, role.wipes);
  const std::pair<const char*, bool> features[] = {
      {"actions", vocabulary.actions > 0},
      {"versions", vocabulary.versions.are_several()},
      {"binaries", StepsAreOpaque(vocabulary)},
      {"threads", HasThreads(vocabulary)},
      {"servers", HasServerFaults(vocabulary)},
      {"object-store", HasObjectStore(vocabulary.roles)},
      {"files", protocol.has_files()},
      {"wall-clock", protocol.has_wall_clock()},
      {"load", protocol.has_load()},
      {"disks", protocol.has_disks()}};
  for (const auto& [feature, has_it] : features) {
    if (has_it) outline.features.emplace_back(feature);
  }
  return outline;
}

absl::StatusOr<std::shared_ptr<const ProtocolDriver>> DriverOfOutline(
    const std::string& name, const ProtocolOutline& outline) {
  constexpr std::size_t kMaxNames = 256;  // runs number them with one byte
  if (std::max({outline.messages.size(), outline.timers.size(), outline.marks.size(),
                outline.statuses.size(), outline.roles.size()}) > kMaxNames)
    return absl::InvalidArgumentError("hunt.json: /outline has a list of more than 256 names");
  SetLanguageOfNodes(std::min(static_cast<NodeLanguage>(outline.language), NodeLanguage::kOther));
  return std::make_shared<const OutlinedProtocol>(name, outline);
}

}  // namespace stampede::internal
