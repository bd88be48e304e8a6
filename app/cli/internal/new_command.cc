// `stampede new`: writes a starter project.
#include "stampede/cli/internal/new_command.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fnmatch.h>
#include <iostream>
#include <system_error>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "stampede/cli/internal/commands.h"
#include "stampede/core/text/suggest.h"
#include "stampede/hunt/files/files.h"
#include "stampede/replay/process/helpers.h"

namespace stampede {
namespace {

constexpr std::size_t kLongestName = 40;

bool IsUpper(char c) {
  return c >= 'A' && c <= 'Z';
}
bool IsLower(char c) {
  return c >= 'a' && c <= 'z';
}
bool IsInWord(char c) {
  return IsUpper(c) || IsLower(c) || (c >= '0' && c <= '9') || c == '_';
}

// "my-store", "my_store" and "MyStore" are the words my, store; "RPCServer" is rpc, server.
std::vector<std::string> WordsOf(std::string_view name) {
  std::vector<std::string> words;
  bool begins = true;
  for (std::size_t i = 0; i < name.size(); ++i) {
    const char letter = name[i];
    if (letter == '-' || letter == '_') {
      begins = true;
      continue;
    }
    if (IsUpper(letter) && i > 0) {
      const bool before_lower = i + 1 < name.size() && IsLower(name[i + 1]);
      if (!IsUpper(name[i - 1]) || before_lower) begins = true;
    }
    if (begins) words.emplace_back();
    begins = false;
    words.back() += letter;
  }
  for (std::string& word : words) absl::AsciiStrToLower(&word);
  return words;
}

// Whether the name clashes with a target of CMake or Stampede, or with main.cc.
bool IsNameOfATarget(std::string_view program) {
  constexpr std::array<std::string_view, 12> kTaken = {
      "all",      "clean",   "depend",     "edit_cache",    "help",
      "install",  "package", "preinstall", "rebuild_cache", "list_install_components",
      "stampede", "test"};
  return program == "main" || std::find(kTaken.begin(), kTaken.end(), program) != kTaken.end();
}

// Whether the source contains `word` as a whole word, outside its comments.
bool HasWord(const ProjectTemplate& source, std::string_view word) {
  const std::string_view text = source.text;
  const std::string_view comment = source.path.ends_with(".py") ? "# " : "//";
  for (std::size_t at = text.find(word); at != std::string_view::npos;
       at = text.find(word, at + 1)) {
    const std::size_t line = text.rfind('\n', at) + 1;
    if (text.find(comment, line) < at) continue;
    const std::size_t end = at + word.size();
    const bool starts = at == 0 || !IsInWord(text[at - 1]);
    if (starts && (end == text.size() || !IsInWord(text[end]))) return true;
  }
  return false;
}

bool IsLanguage(std::string_view kind) {
  return std::ranges::count(ProjectLanguages(), kind, &ProjectKind::name) > 0;
}

constexpr std::array<ProjectKind, 2> kLibraryKinds = {{
    {"library-c", "a library in C", "sends-early"},
    // With a shared CARGO_TARGET_DIR, the baseline would replace this build.
    {"library-rust", "a library in Rust", "sends-early", "git", "cargo build --target-dir target",
     "cargo run -q --target-dir target --", "1000",
     "rust:bookworm  # its rustup follows your rust-toolchain.toml"},
}};
bool IsLibrary(std::string_view kind) {
  return std::ranges::count(kLibraryKinds, kind, &ProjectKind::name) > 0;
}

// The templates of a project: the files of its kind, and the common files that they do not replace.
std::vector<ProjectTemplate> FilesOf(std::string_view kind) {
  std::vector<ProjectTemplate> files;
  for (const std::string_view folder : {kind, std::string_view("common")}) {
    for (const ProjectTemplate& file : ProjectTemplates()) {
      const bool is_of_job = file.path.find("pull-request.") != std::string_view::npos ||
                             file.path.starts_with(".github/actions/");
      const bool is_of_cpp = folder != kind && !is_of_job;
      if (file.folder != folder || (is_of_cpp && (IsLanguage(kind) || IsLibrary(kind)))) continue;
      const bool replaced = std::any_of(files.begin(), files.end(),
                                        [&](const auto& other) { return other.path == file.path; });
      if (!replaced) files.push_back(file);
    }
  }
  return files;
}
// Only such a file can have a name that clashes with the project's type.
bool IsCodeWithType(const ProjectTemplate& file) {
  return (file.path.ends_with(".h") || file.path.ends_with(".cc") || file.path.ends_with(".py")) &&
         file.text.find("ProtocolName") != std::string_view::npos;
}

absl::StatusOr<ProjectKind> KindNamed(std::string_view name) {
  if (IsLanguage(name)) return *std::ranges::find(ProjectLanguages(), name, &ProjectKind::name);
  if (IsLibrary(name)) return *std::ranges::find(kLibraryKinds, name, &ProjectKind::name);
  std::vector<std::string_view> names;
  for (const ProjectKind& kind : ProjectKinds()) {
    if (kind.name == name) return kind;
    names.push_back(kind.name);
  }
  return absl::InvalidArgumentError("there is no kind of protocol '" + std::string(name) + "'" +
                                    Suggestion(name, names));
}

absl::Status CheckIsFree(const std::string& folder) {
  std::error_code error;
  if (!std::filesystem::exists(folder, error)) return absl::OkStatus();
  if (std::filesystem::is_directory(folder, error) && std::filesystem::is_empty(folder, error)) {
    return absl::OkStatus();
  }
  return absl::FailedPreconditionError(folder + " already exists: choose another name, or move it");
}

struct NewOptions {
  std::string name;
  std::string kind;
  std::string language = "c++";
  std::string library;
};

absl::Status CheckChoice(const NewOptions& options) {
  if (!options.library.empty()) {
    return options.kind.empty() && !IsLanguage(options.language)
               ? absl::OkStatus()
               : absl::InvalidArgumentError("--library goes without --protocol and --language");
  }
  if (IsLanguage(options.language) == options.kind.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      options.kind.empty()
          ? "--protocol is required, or --language python, go or binary, or --library c or rust"
          : "--protocol is for C++: in " + options.language + " there is one kind of project");
}

// Whether a Cargo.toml's `members` has the package at this relative path.
bool ListsMember(const std::string& manifest, const std::string& path) {
  std::string text;  // without comments and spaces
  for (const absl::string_view line : absl::StrSplit(manifest, '\n'))
    absl::StrAppend(
        &text, "\n",
        absl::StrReplaceAll(line.substr(0, line.find('#')), {{" ", ""}, {"\t", ""}, {"\r", ""}}));
  text = absl::StrReplaceAll(text, {{"\nworkspace.members=", "\nmembers="}});
  const std::size_t begin = text.find("\nmembers=");
  if (begin == std::string::npos) return false;
  const std::string wanted = absl::StrReplaceAll(path, {{" ", ""}});
  const std::vector<std::string> parts = absl::StrSplit(text.substr(begin), absl::ByAnyChar("\"'"));
  for (std::size_t i = 1; i < parts.size() && !absl::StrContains(parts[i - 1], "]"); i += 2) {
    const std::string pattern(absl::StripSuffix(absl::StripPrefix(parts[i], "./"), "/"));
    if (fnmatch(pattern.c_str(), wanted.c_str(), FNM_PATHNAME) == 0) return true;
  }
  return false;
}

// Cargo refuses a package below a workspace, unless it is a member or a workspace of its own. It
// also refuses a member that is a workspace, as with members = ["crates/*"].
absl::Status FitIntoWorkspace(const std::string& folder) {
  std::error_code error;
  const std::filesystem::path project = std::filesystem::canonical(folder, error);
  for (auto above = project; above.has_relative_path();) {
    above = above.parent_path();
    const auto manifest = ReadFile((above / "Cargo.toml").string());
    if (manifest.ok() && ListsMember(*manifest, project.lexically_relative(above).string()))
      return absl::OkStatus();
  }
  const auto own = ReadFile(folder + "/Cargo.toml");
  if (!own.ok()) return own.status();
  return WriteFile(folder + "/Cargo.toml",
                   *own +
                       "\n# Delete this line and the next if you add the project to the members of "
                       "a workspace.\n[workspace]\n");
}

void SayHowToHuntNode(const NewProject& project, const Program& program) {
  const bool is_go = project.kind.name == "go";
  const std::string hunt =
      program.Typed(is_go ? R"(hunt --node "go run .")" : R"(hunt --node "python3 node.py")");
  std::cout << "  " << hunt << " --defect " << project.kind.defect << "\n"
            << "  " << hunt << " --runs 100\n"
            << (is_go ? "  go test\n\n" : "  pytest\n\n")
            << "The first hunt finds the defect, the second finds nothing. See README.md for next "
               "steps.\n";
}

// Go and Cargo find a package only by its path or on a server. With a copy, the project works on
// any machine.
absl::Status CopyPackage(const std::filesystem::path& package, const std::filesystem::path& copy) {
  for (const auto& entry : std::filesystem::recursive_directory_iterator(package)) {
    const std::string path = entry.path().lexically_relative(package);
    const bool is_source = (path.ends_with(".go") && !path.ends_with("_test.go")) ||
                           (path.ends_with(".rs") && !path.starts_with("target/"));
    if (!is_source && path != "go.mod" && path != "Cargo.toml") continue;
    const auto text = ReadFile(entry.path());
    if (!text.ok()) return text.status();
    if (auto status = WriteFile(copy / path, *text); !status.ok()) return status;
  }
  return absl::OkStatus();
}

int MakeProject(const NewOptions& options, const Program& stampede) {
  const bool is_go = options.language == "go" || options.kind == "go";
  const std::string package = internal::PackageFolder("go");
  if (is_go && !std::filesystem::exists(package + "/go.mod")) {
    return RefuseInput(
        absl::NotFoundError("the Go module is not in " + package + ": reinstall Stampede"));
  }
  const std::string kind = !options.library.empty() ? "library-" + options.library
                           : options.kind.empty()   ? options.language
                                                    : options.kind;
  const std::string crate = internal::PackageFolder("rust");
  if (kind == "library-rust" && !std::filesystem::exists(crate + "/Cargo.toml")) {
    return RefuseInput(absl::NotFoundError("the Rust crate is not in " + crate +
                                           ": use the command that `make install` installs"));
  }
  const auto project = WriteNewProject(".", options.name, kind);
  if (!project.ok()) return RefuseInput(project.status());
  if (is_go || kind == "library-rust") {
    const absl::Status copied =
        CopyPackage(is_go ? package : crate, project->folder + "/third_party/stampede");
    if (!copied.ok()) return RefuseInput(copied);
  }
  if (kind == "library-rust") {
    if (auto status = FitIntoWorkspace(project->folder); !status.ok()) return RefuseInput(status);
  }
  if (project->kind.name == "binary") {
    std::cout << "Created " << options.name << "/, which hunts Debian's Redis. Next:\n\n  cd "
              << options.name << "\n  " << stampede.Typed("hunt --cluster cluster.json")
              << "\n\nThe hunt finds a lost write. See README.md for next steps.\n";
    return kDone;
  }
  const std::string program = "build/" + project->names.program;
  std::cout << "Created " << options.name << "/, a project of " << project->files.size()
            << " files with the defect " << project->kind.defect << " planted. Next:\n\n"
            << "  cd " << options.name << "\n";
  if (IsLanguage(project->kind.name)) {
    SayHowToHuntNode(*project, stampede);
    return kDone;
  }
  if (kind == "library-rust") {
    std::cout << "  cargo test\n  cargo run -- hunt --defect " << project->kind.defect
              << "\n\nSee README.md for how to connect your library.\n";
    return kDone;
  }
  std::cout << "  cmake -B build && cmake --build build -j 2\n"
            << "  " << program << " hunt --runs 1000\n"
            << "  " << program << " hunt --runs 1000 --defect " << project->kind.defect << "\n"
            << "  ctest --test-dir build --output-on-failure\n\n"
            << "The first hunt finds nothing, the second finds the defect. See README.md for a "
               "tour of the files\nand next steps.\n";
  return kDone;
}

}  // namespace

std::span<const ProjectKind> ProjectKinds() {
  static constexpr ProjectKind kKinds[] = {
      {"request-reply", "clients and servers; requests are executed at most once",
       "executes-twice"},
      {"replicated-log", "replicas execute one log, in the order chosen by a primary",
       "appends-over-gap"},
      {"gossip", "nodes without clients tell each other what they know", "tells-before-sync"},
      {"raft", "your own state machine, replicated by Raft", "heartbeat-truncates"},
      {"sharded-store", "nodes with roles: clients, a coordinator and groups that store keys",
       "forgets-versions"},
  };
  return kKinds;
}

std::span<const ProjectKind> ProjectLanguages() {
  static constexpr ProjectKind kLanguages[] = {
      {"python", "a primary and its backups", "answers-before-sync", "git python3", "true",
       "stampede --node 'python3 node.py'", "300"},
      {"go", "a primary and its backups", "answers-before-sync", "git",
       "go build -o protocol_name .", "stampede --node ./protocol_name", "300",
       "{image: 'golang:bookworm', env: {GOTOOLCHAIN: auto}}  # auto follows your go.mod"},
      {"binary", "an unmodified server, with its client", "", "git redis-server python3-redis",
       "true", "stampede --cluster cluster.json", "30"},
  };
  return kLanguages;
}

absl::StatusOr<ProjectNames> NamesOfProject(std::string_view name) {
  const bool fits =
      !name.empty() && name.size() <= kLongestName && (IsUpper(name[0]) || IsLower(name[0])) &&
      std::all_of(name.begin(), name.end(), [](char c) { return IsInWord(c) || c == '-'; });
  if (!fits) {
    return absl::InvalidArgumentError(
        "a project's name begins with a letter and has only letters, digits, - and _, at most " +
        std::to_string(kLongestName) + " characters, not '" + std::string(name.substr(0, 64)) +
        "'");
  }
  ProjectNames names;
  for (const std::string& word : WordsOf(name)) {
    names.type += absl::AsciiStrToUpper(word.substr(0, 1)) + word.substr(1);
    names.program += (names.program.empty() ? "" : "_") + word;
  }
  if (IsNameOfATarget(names.program)) {
    return absl::InvalidArgumentError("a project cannot be called '" + std::string(name) +
                                      "': its build already has a target or file of that name");
  }
  return names;
}

absl::StatusOr<NewProject> WriteNewProject(const std::string& parent, const std::string& name,
                                           std::string_view kind_name) {
  const auto names = NamesOfProject(name);
  if (!names.ok()) return names.status();
  const auto kind = KindNamed(kind_name);
  if (!kind.ok()) return kind.status();
  const std::vector<ProjectTemplate> files = FilesOf(kind->name);
  for (const ProjectTemplate& file : files) {
    if (!IsCodeWithType(file) || !HasWord(file, names->type)) continue;
    return absl::InvalidArgumentError("a project of this kind cannot be called '" + name + "': " +
                                      names->type + " is already used in the generated code");
  }
  if (IsLibrary(kind->name) && names->program == "standin")
    return absl::InvalidArgumentError("'standin' is the name of the project's stand-in library");
  NewProject project{parent + "/" + name, *names, *kind, {}};
  if (auto status = CheckIsFree(project.folder); !status.ok()) return status;

  const std::string guard = absl::AsciiStrToUpper(names->program);
  const auto fill = [&](std::string_view text) {
    const std::string with_job =
        Replaced(text, {{"project-packages", std::string(kind->packages)},
                        {"project-build", std::string(kind->build)},
                        {"project-command", std::string(kind->command)},
                        {"project-container", std::string(kind->container)},
                        {"project-runs", std::string(kind->runs)},
                        {"stampede-version", std::string(StampedeVersion())}});
    return Replaced(with_job, {{"ProtocolName", names->type},
                               {"protocol_name", names->program},
                               {"PROTOCOL_NAME", guard},
                               {"planted-defect", {kind->defect.data(), kind->defect.size()}}});
  };
  for (const ProjectTemplate& file : files) {
    project.files.push_back(fill(file.path));
    const auto status = WriteFile(project.folder + "/" + project.files.back(), fill(file.text));
    if (!status.ok()) return status;
  }
  return project;
}

CommandWork NewCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<NewOptions>();
  command.Add("name", options->name, "The name of the directory, the protocol and the program")
      .Required();
  std::string kinds;
  for (const ProjectKind& kind : ProjectKinds()) {
    kinds += (kinds.empty() ? "" : "; ") + std::string(kind.name) + ": " + std::string(kind.what);
  }
  command.Add("--protocol", options->kind, "For C++. " + kinds);
  command
      .Add("--language", options->language,
           "The language of the nodes. binary: an unmodified server in any language")
      .OneOf({"c++", "python", "go", "binary"});
  command
      .Add("--library", options->library,
           "For a replication library without I/O, in this language. See docs/libraries.md")
      .OneOf({"c", "rust"});
  return {.run = [options, &context] { return MakeProject(*options, context.program); },
          .check = [options] { return CheckChoice(*options); }};
}

}  // namespace stampede
