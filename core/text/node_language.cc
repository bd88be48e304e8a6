#include "stampede/core/text/node_language.h"

#include "absl/strings/ascii.h"

namespace stampede::internal {
namespace {

NodeLanguage language_of_nodes = NodeLanguage::kCpp;

std::string PlaceOfAnswer(const std::string& key) {
  const bool is_c = language_of_nodes == NodeLanguage::kCLibrary;
  const std::string answer = key == "faults"                         ? "lasting_faults"
                             : key == "timeout"                      ? "timeout_ms"
                             : key == "progress" || key == "defects" ? key
                                                                     : "";
  if (answer.empty()) return is_c ? "config.h" : "build.rs";
  return is_c ? "STAMPEDE_" + absl::AsciiStrToUpper(answer) : "`" + answer + "` of build.rs";
}

std::string PlaceOfKey(std::string key) {
  if (NodesAreLibrary()) return PlaceOfAnswer(key);
  if (language_of_nodes == NodeLanguage::kPython) return "serve(" + key + "=...)";
  if (language_of_nodes != NodeLanguage::kGo)
    return "`" + key + "` in the handshake or cluster file";
  key[0] = absl::ascii_toupper(static_cast<unsigned char>(key[0]));
  return "Protocol." + key;
}

}  // namespace

NodeLanguage LanguageOfNodes() {
  return language_of_nodes;
}

bool NodesAreExternal() {
  return language_of_nodes != NodeLanguage::kCpp && !NodesAreLibrary();
}

bool NodesAreLibrary() {
  return language_of_nodes == NodeLanguage::kCLibrary ||
         language_of_nodes == NodeLanguage::kRustLibrary;
}

void SetLanguageOfNodes(NodeLanguage language) {
  language_of_nodes = language;
}

NodeLanguage LanguageOfBuild(std::string_view build) {
  if (build.starts_with("python-")) return NodeLanguage::kPython;
  return build.starts_with("go-") ? NodeLanguage::kGo : NodeLanguage::kOther;
}

std::string Hint(std::string_view for_cpp, std::string_view for_programs) {
  if (language_of_nodes == NodeLanguage::kCpp) return std::string(for_cpp);
  std::string hint;
  while (true) {
    const std::size_t open = for_programs.find('{');
    const std::size_t close = for_programs.find('}', open);
    if (close == std::string_view::npos) return hint.append(for_programs);
    hint.append(for_programs.substr(0, open));
    hint += PlaceOfKey(std::string(for_programs.substr(open + 1, close - open - 1)));
    for_programs.remove_prefix(close + 1);
  }
}

}  // namespace stampede::internal
