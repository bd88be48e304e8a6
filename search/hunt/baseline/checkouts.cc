#include "stampede/hunt/baseline/checkouts.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/core/text/message_text.h"
#include "stampede/hunt/files/files.h"

namespace stampede::internal {
namespace {

namespace fs = std::filesystem;

// Two directories that correspond to each other: of this checkout, and of the baseline's.
struct Checkouts {
  fs::path here;
  fs::path there;
};

bool Exists(const fs::path& path) {
  std::error_code unknown;
  return fs::exists(path, unknown);
}

std::string ContentOf(const fs::path& file) {
  return ReadBytes(file).value_or("");
}

bool IsIn(const fs::path& directory, const fs::path& file) {
  return file.string().starts_with((directory / "").string());
}

bool IsInstallDirectory(const fs::path& name) {
  return name == "site-packages" || name == "dist-packages";
}

// Leaves out hidden directories, and installed packages.
std::vector<fs::path> FilesOf(const fs::path& checkout) {
  std::vector<fs::path> files;
  std::error_code error;
  fs::recursive_directory_iterator next(checkout, fs::directory_options::skip_permission_denied,
                                        error);
  for (; !error && next != fs::recursive_directory_iterator(); next.increment(error)) {
    const fs::path name = next->path().filename();
    if (name.string().starts_with('.') || IsInstallDirectory(name))
      next.disable_recursion_pending();
    if (std::error_code unknown; next->is_regular_file(unknown)) files.push_back(next->path());
  }
  return files;
}

// A project in a subdirectory may import from the rest of its repository.
Checkouts RootsOf(const Checkouts& project) {
  Checkouts roots = project;
  while (!Exists(roots.here / ".git")) {
    if (!roots.here.has_relative_path() || roots.here.filename() != roots.there.filename())
      return project;
    roots = {roots.here.parent_path(), roots.there.parent_path()};
  }
  return roots;
}

// The file's path from its outermost package on, such as "store/disk.py".
fs::path ModuleOf(const fs::path& file) {
  fs::path top = file.parent_path();
  while (top.has_relative_path() && Exists(top / "__init__.py")) top = top.parent_path();
  return file.lexically_relative(top);
}

// The contents of those files that are the same module as `loaded`.
std::set<std::string> VersionsOf(const fs::path& loaded, const std::vector<fs::path>& files) {
  std::set<std::string> versions;
  for (const fs::path& file : files) {
    if (file.filename() == loaded.filename() && ModuleOf(file) == ModuleOf(loaded))
      versions.insert(ContentOf(file));
  }
  return versions;
}

absl::Status SameCodeError(const fs::path& file) {
  return absl::FailedPreconditionError(WithoutControls(
      "both builds run the same code, although their checkouts differ in " + file.string() +
      ". Let each build use its own sources, and no installed copy"));
}

absl::Status CheckOwnFiles(const Checkouts& checkouts, const BuildSources& own,
                           const BuildSources& baseline) {
  for (const std::string& file : baseline.files) {
    const fs::path copy =
        (checkouts.there / fs::path(file).lexically_relative(checkouts.here)).lexically_normal();
    std::error_code unknown;
    if (std::ranges::count(own.files, file) == 0 || !Exists(copy) ||
        fs::equivalent(copy, file, unknown))
      continue;
    return absl::InvalidArgumentError(
        WithoutControls("it loads " + file + " of this checkout, and not its own " +
                        copy.string()) +
        ", so it would have each new bug too. Put its sources first on PYTHONPATH in its "
        "command, ahead of an editable install");
  }
  return absl::OkStatus();
}

// Looks at the modules that either build loads from outside of its sources.
absl::Status CheckInstalledCopies(const Checkouts& roots, const BuildSources& own,
                                  const BuildSources& baseline) {
  std::vector<fs::path> installed;
  for (const auto& [root, build] : {std::pair(roots.here, &own), {roots.there, &baseline}}) {
    for (const fs::path file : build->files) {
      if (!IsIn(root, file) || std::ranges::any_of(file, IsInstallDirectory))
        installed.push_back(file);
    }
  }
  if (installed.empty() || roots.here == roots.there) return absl::OkStatus();
  const std::vector<fs::path> files_here = FilesOf(roots.here);
  const std::vector<fs::path> files_there = FilesOf(roots.there);
  for (const fs::path& file : installed) {
    const std::set<std::string> here = VersionsOf(file, files_here);
    const std::set<std::string> there = VersionsOf(file, files_there);
    if (here.empty() || there.empty() || here == there) continue;
    if (VersionsOf(file, {own.files.begin(), own.files.end()}) ==
        VersionsOf(file, {baseline.files.begin(), baseline.files.end()}))
      return SameCodeError(ModuleOf(file));
  }
  return absl::OkStatus();
}

// Like `make`, this trusts a program of the checkout that is not older than the source.
bool IsBuiltFrom(const BuildSources& build, const fs::path& source) {
  std::error_code unknown;
  return IsIn(build.directory, build.executable) &&
         fs::last_write_time(build.executable, unknown) >= fs::last_write_time(source, unknown);
}

// For two equal programs that do not list their sources.
absl::Status CheckCompiledSources(const BuildSources& own, const BuildSources& baseline) {
  constexpr std::array<std::string_view, 10> kExtensions = {".c",  ".cc",  ".cpp", ".cxx", ".h",
                                                            ".hh", ".hpp", ".go",  ".rs",  ".zig"};
  if (own.directory == baseline.directory) return absl::OkStatus();
  for (const fs::path& old : FilesOf(baseline.directory)) {
    if (std::ranges::count(kExtensions, old.extension().string()) == 0) continue;
    if (old.string().ends_with("_test.go")) continue;  // `go build` leaves it out
    const fs::path name = old.lexically_relative(baseline.directory);
    const fs::path now = own.directory / name;
    if (!Exists(now) || ContentOf(old) == ContentOf(now)) continue;
    if (own.executable == baseline.executable || !IsBuiltFrom(baseline, old) ||
        !IsBuiltFrom(own, now))
      return SameCodeError(name);
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status CheckSources(const ServedBuild& own, const BuildFacts& baseline) {
  const BuildSources& ours = own.sources;
  const BuildSources& theirs = baseline.sources;
  if (ours.files.empty() || theirs.files.empty()) {
    const bool is_same_program = (ours.has_node_build || !ours.executable.empty()) &&
                                 own.id == baseline.id && own.defect == baseline.defect;
    return is_same_program ? CheckCompiledSources(ours, theirs) : absl::OkStatus();
  }
  const std::array<Checkouts, 2> pairs = {
      {{ours.directory, theirs.directory},
       {fs::path(ours.files[0]).parent_path(), fs::path(theirs.files[0]).parent_path()}}};
  absl::Status status;
  for (const Checkouts& pair : pairs) status.Update(CheckOwnFiles(pair, ours, theirs));
  if (!status.ok()) return status;
  // Both builds may start in one directory, with main programs in two.
  return CheckInstalledCopies(RootsOf(pairs[ours.directory == theirs.directory ? 1 : 0]), ours,
                              theirs);
}

}  // namespace stampede::internal
