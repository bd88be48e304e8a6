// The options of a hunt's runs. Users' tests include this, so it includes nothing of the simulator.
#ifndef STAMPEDE_REPLAY_DRIVER_RUN_CHOICES_H_
#define STAMPEDE_REPLAY_DRIVER_RUN_CHOICES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/contract/guarantees.h"
#include "stampede/core/process/sabotage.h"
#include "stampede/sim/adversaries/strategy_names.h"
#include "stampede/sim/faults/profile.h"
#include "stampede/sim/workload_choice.h"

namespace stampede {

struct RunChoices {
  std::vector<std::uint16_t> replicas = {3, 5, 7};
  std::vector<std::uint16_t> clients = {1, 2, 3, 4};
  std::uint64_t fault_events = 2000;
  std::string defect = {};                                         // by name; empty: none
  std::vector<std::pair<std::string, std::string>> settings = {};  // fields of the configuration
  std::vector<std::string> disable = {};  // invariants that are not checked
  // Lets disks lose or corrupt synced data, or be wiped. Only the invariants that the protocol
  // promises even then are checked. Open() fails if it promises none.
  bool beyond_fault_model = false;
  Profile profile = {};  // kinds and rates of faults; latencies
  // Knobs that are on, or off, in every run. "all" means every knob; a named knob overrides "all".
  std::vector<std::string> knobs = {};
  std::vector<std::string> no_knobs = {};
  WorkloadChoice workload = {};           // the clients' operations and their timing
  std::optional<Strategy> strategy = {};  // for all runs; none: use the portfolio
  // Every run uses the full `fault_events`. A non-default `fault_events` implies this.
  bool exact_events = false;
  // Every run begins with a group of one of the sizes in `replicas`. Sizes other than the default
  // imply this.
  bool exact_replicas = false;
  Sabotage sabotage = Sabotage::kNone;  // spoils the protocol, to test its invariants
  // Sizes of groups that are not drawn, by the name of a group or of a role.
  std::vector<std::pair<std::string, std::uint64_t>> groups = {};
  bool guess_roles = false;  // strategies guess the roles of replicas, whatever Summarize says
  // Declared and waived besides those that the protocol names.
  std::vector<Guarantee> guarantees = {};
  std::vector<Guarantee> waives = {};
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_DRIVER_RUN_CHOICES_H_
