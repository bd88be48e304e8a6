// The files that a program can read besides its simulated disk: the host's programs and libraries,
// the paths that the user names, and made-up files below /etc, /proc and /sys. None can be changed.
#ifndef STAMPEDE_KERNEL_TASKS_HOST_FILES_H_
#define STAMPEDE_KERNEL_TASKS_HOST_FILES_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/kernel/description.h"
#include "stampede/kernel/tasks/guest.h"

namespace stampede::kernel {

// Where the folder of the cluster file appears.
inline constexpr std::string_view kProjectFolder = "/project";

// "/a/c" for "/a/./b/../c/". REQUIRES: the path is absolute.
std::string Normalized(std::string_view path);

// The descriptor that a path such as /dev/stdin or /dev/fd/63 stands for.
std::optional<int> DescriptorNamedBy(std::string_view path);

// What an absolute path outside of the disk leads to.
struct HostPlace {
  std::string path;
  std::string real = {};  // on the host; empty if the file is made up or missing
  std::optional<std::string> text = {};
};

class HostFiles {
 public:
  HostFiles() = default;
  // `hosts` is the text of /etc/hosts.
  HostFiles(std::string project, std::vector<std::string> paths, std::string hosts);

  // Nothing if the path is on the simulated disk. REQUIRES: it is normalized.
  std::optional<HostPlace> Find(const std::string& path) const;
  // The disk holds a file of the user's in the place of a made-up one.
  void Yield(const std::string& path) { made_up_.erase(path); }

 private:
  std::string project_;
  std::vector<std::string> paths_;
  std::map<std::string, std::string> made_up_;
};

// These return 0 or minus an errno.
Result StatOf(const HostPlace& place, bool follows_links, struct stat& status);
Result ReadLinkOf(const HostPlace& place, std::string& target);

class HostFile final : public Description {
 public:
  // What outlasts a run, if a process is kept for later ones.
  struct State {
    HostPlace place;
    std::shared_ptr<RealFile> real;
    struct stat status = {};
    std::int64_t offset = 0;  // in a folder: the number of names that were read
  };
  static Result Open(const HostPlace& place, State& state);

  HostFile(Process& process, State opened)
      : Description(process, O_RDONLY), state(std::move(opened)) {}

  Result Read(std::span<char> bytes) override;
  Result ReadAt(std::int64_t offset, std::span<char> bytes) const;
  Result Seek(std::int64_t offset, int whence);
  void Stat(struct stat& status) const override { status = state.status; }
  bool can_be_polled() const override { return false; }
  // The names in a folder, sorted, with their types as in dirent.
  std::vector<std::pair<std::string, unsigned char>> List() const;

  State state;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_HOST_FILES_H_
