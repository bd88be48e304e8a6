#include "stampede/hunt/folder/protocol_outline.h"

#include "stampede/core/text/node_language.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/sim/adversaries/seeded_adversary.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

template <class Names>
std::vector<std::string> AsStrings(const Names& names) {
  return {names.begin(), names.end()};
}

}  // namespace

ProtocolOutline OutlineOf(const ProtocolDriver& protocol) {
  const Vocabulary vocabulary = protocol.vocabulary();
  ProtocolOutline outline;
  outline.title = protocol.title();
  outline.language = static_cast<std::uint8_t>(LanguageOfNodes());
  outline.messages = AsStrings(vocabulary.messages);
  outline.timers = AsStrings(vocabulary.timers);
  outline.marks = AsStrings(protocol.marks());
  outline.statuses = AsStrings(protocol.statuses());
  for (const LayoutRole& role : vocabulary.roles) outline.roles.emplace_back(role.name, role.wipes);
  const std::pair<const char*, bool> features[] = {
      {"actions", vocabulary.actions > 0},
      {"versions", vocabulary.versions.are_several()},
      {"binaries", StepsAreOpaque(vocabulary)},
      {"threads", HasThreads(vocabulary)},
      {"servers", HasServerFaults(vocabulary)},
      {"object-store", HasObjectStore(vocabulary.roles)},
      {"s3", std::ranges::any_of(vocabulary.roles,
                                 [](const LayoutRole& role) {
                                   return StoreHasFault(role.store, FaultKind::kStoreConflicts);
                                 })},
      {"files", protocol.has_files()},
      {"wall-clock", protocol.has_wall_clock()},
      {"load", protocol.has_load()},
      {"disks", protocol.has_disks()}};
  for (const auto& [feature, has_it] : features) {
    if (has_it) outline.features.emplace_back(feature);
  }
  return outline;
}

}  // namespace stampede::internal
