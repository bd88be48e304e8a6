// Writes a starter project for a user's protocol from the templates in cli/templates.
//
// A template is a real source file with these placeholders: ProtocolName for the protocol's type;
// protocol_name and PROTOCOL_NAME for files, targets and include guards; planted-defect for the
// name of the planted defect; project-packages, project-build, project-command, project-runs and
// project-container for those members of ProjectKind; stampede-version for the version of this
// command.
#ifndef STAMPEDE_CLI_INTERNAL_NEW_COMMAND_H_
#define STAMPEDE_CLI_INTERNAL_NEW_COMMAND_H_

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace stampede {

struct ProjectKind {
  std::string_view name;    // the name of its folder in cli/templates
  std::string_view what;    // a short description
  std::string_view defect;  // the name of its planted defect
  // For pull-request.sh and its workflow.
  std::string_view packages = "git";  // that the job installs, besides those for Stampede
  std::string_view build = "cmake -B build && cmake --build build -j 2 --target protocol_name";
  std::string_view command = "build/protocol_name";
  std::string_view runs = "1000";
  // Always based on Debian 12, whose own Go and Rust are too old for most libraries.
  std::string_view container = "debian:12";
};
std::span<const ProjectKind> ProjectKinds();
// The projects in other languages than C++, one for each. Of the common files they have only
// the job for pull requests.
std::span<const ProjectKind> ProjectLanguages();

// A project's names in code. "my-store", "my_store" and "MyStore" all give the type MyStore and the
// program my_store.
struct ProjectNames {
  std::string type;
  std::string program;
};
// Returns an error with the reason if `name` is not allowed.
absl::StatusOr<ProjectNames> NamesOfProject(std::string_view name);

struct NewProject {
  std::string folder;
  ProjectNames names;
  ProjectKind kind;
  std::vector<std::string> files;  // relative to `folder`
};

// Writes the project into the folder `parent`/`name`, which must be missing or empty. Returns an
// error if the name or the kind is invalid, or if a file cannot be written. A language is a kind
// too.
absl::StatusOr<NewProject> WriteNewProject(const std::string& parent, const std::string& name,
                                           std::string_view kind);

// A file of cli/templates, embedded in the command at build time.
struct ProjectTemplate {
  std::string_view folder;  // "common", or the kind of project that it belongs to
  std::string_view path;    // relative to `folder`, with slashes
  std::string_view text;
};

std::span<const ProjectTemplate> ProjectTemplates();

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_NEW_COMMAND_H_
