// ProcFiles: the mount of /proc and /sys, as far as ps, ss, runtimes and sanitizers read them:
// proc(5). It also has the links from /dev into /proc.
#ifndef STAMPEDE_KERNEL_TASKS_PROC_FILES_H_
#define STAMPEDE_KERNEL_TASKS_PROC_FILES_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "stampede/kernel/disk/mount.h"

namespace stampede::kernel {

class Machine;
struct Task;

class ProcFiles final : public Mount {
 public:
  explicit ProcFiles(Machine& machine) : machine_(machine) {}

  bool Holds(const std::string& path) const override;
  std::optional<std::string> Follow(const std::string& path, bool also_last) const override;
  Result Look(File& file, bool follows) const override;
  Result ReadLink(const std::string& path, std::string& target) const override;
  Result Open(Process& process, const std::string& path, int flags,
              std::shared_ptr<Description>& opened) const override;
  void List(const std::string& folder, std::vector<FolderEntry>& entries) const override;
  bool IsSteady(const std::string& path) const override;

 private:
  struct Node;
  // By path: all that is not in the folder of a process, and the folder in which `path` lies.
  std::map<std::string, Node> NodesAround(const std::string& path) const;

  Machine& machine_;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_PROC_FILES_H_
