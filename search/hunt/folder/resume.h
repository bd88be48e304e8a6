// Opens the folder of a hunt, and plans the runs that the hunt has yet to make.
#ifndef STAMPEDE_HUNT_FOLDER_RESUME_H_
#define STAMPEDE_HUNT_FOLDER_RESUME_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "stampede/hunt/folder/hunt_folder.h"
#include "stampede/hunt/runs/hunt.h"

namespace stampede {

struct FolderRequest {
  std::string path;
  HuntFolder::Options options;
  bool seed_was_chosen = true;  // if not, a hunt in the folder keeps its own hunt seed
  // OpenForPlan() fills in hunt_seed, repeat_every, build and began.
  HuntDescription hunt;
  std::string node_build = {};  // of nodes in another process; it becomes a part of the build
};

// Opens the folder and narrows `plan` to what the folder's hunt has left to do.
absl::StatusOr<std::unique_ptr<HuntFolder>> OpenForPlan(FolderRequest request, HuntPlan& plan);

// Skips the runs that were made `before`, and counts their findings towards the plan's limit.
// Without keep_going, only the runs before the first finding are left.
void NarrowPlan(const HuntFolderContents& before, HuntPlan& plan);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FOLDER_RESUME_H_
