// Decides which replicas and clients must make progress under the faults that last after healing.
#ifndef STAMPEDE_SIM_ENGINE_WHO_MUST_PROGRESS_H_
#define STAMPEDE_SIM_ENGINE_WHO_MUST_PROGRESS_H_

#include "stampede/core/connectivity.h"
#include "stampede/core/values/node_id.h"
#include "stampede/sim/engine/any_nodes.h"
#include "stampede/sim/faults/fault_state.h"
#include "stampede/sim/run_notes.h"

namespace stampede {

class WhoMustProgress {
 public:
  // The run at one moment.
  struct Scene {
    const AnyNodes& nodes;
    const RunSettings& settings;
    const FaultState& faults;
    ReplicaSet up;
  };

  // Whether the protocol promises progress if the scene's faults last. The `returning` replicas
  // will restart: they count as running, but may have lost their memory.
  static bool IsPromised(const Scene& scene, ReplicaSet returning);
  // The replicas that the client needs and cannot reach if the scene's faults last. It is owed no
  // response if there are any.
  static ReplicaSet OutOfReach(const Scene& scene, NodeId client);

  // For a run that has halted: notes if only the replicas' reports have excused it.
  static void NoteExcuse(const AnyNodes& nodes, ReplicaSet up, const Connectivity& connectivity,
                         internal::RunNotes& notes);

  // Which nodes reach each other. Valid after Heal().
  const Connectivity& connectivity() const { return connectivity_; }

  // The scene's faults last from now on.
  void Heal(const Scene& scene);
  // After healing, a replica has crashed or restarted.
  void NoteRunning(const Scene& scene);
  // Excuses clients that are cut off from a replica that they need, unless the run demands
  // progress.
  void ExcuseClients(const Scene& scene, AnyWorkload& workload);
  // Whether ExcuseClients() is due again. A replica may drop an uncommitted group and keep its
  // role.
  bool MembersChanged(const AnyNodes& nodes, ReplicaSet up) const {
    return !connectivity_.whole() && nodes.NewestMembers(up) != excused_for_;
  }

 private:
  Connectivity connectivity_;
  ReplicaSet excused_for_;  // the members when clients were last excused
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_WHO_MUST_PROGRESS_H_
