// The names of a layout in lines of text.
#include <algorithm>
#include <cctype>
#include <cstddef>
#include <string>
#include <string_view>

#include "stampede/core/groups/layout.h"

namespace stampede {
namespace {

bool IsOfWord(char letter) {
  return std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '_';
}

// The length of the quoted string at the beginning of `text`; 1 if its line does not close it.
std::size_t LengthOfQuoted(std::string_view text) {
  for (std::size_t i = 1; i < text.size() && text[i] != '\n'; i += text[i] == '\\' ? 2u : 1u) {
    if (text[i] == '"') return i + 1;
  }
  return 1;
}

// The length of the value in braces at the beginning of `text`; 1 for a set of replicas.
std::size_t LengthOfBraced(std::string_view text) {
  const std::size_t plain = text.find_first_not_of("r0123456789, ", 1);
  if (plain != text.npos && text[plain] == '}') return 1;
  int depth = 0;
  for (std::size_t i = 0; i < text.size();
       i += text[i] == '"' ? LengthOfQuoted(text.substr(i)) : 1) {
    depth += int{text[i] == '{'} - int{text[i] == '}'};
    if (depth == 0) return i + 1;
  }
  return text.size();
}

// Calls replace(rest, length, done) for each word that follows no dot. `rest` begins with the word,
// which has `length`. It appends to `done`, and returns how much of `rest` it has replaced.
template <class Replace>
std::string ReplaceWords(std::string_view text, bool skips_values, const Replace& replace) {
  std::string done;
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view rest = text.substr(at);
    const auto word =
        static_cast<std::size_t>(std::ranges::find_if_not(rest, IsOfWord) - rest.begin());
    std::size_t length =
        word > 0 && (at == 0 || text[at - 1] != '.') ? replace(rest, word, done) : 0;
    if (length == 0) {
      length = rest[0] == '"'                   ? LengthOfQuoted(rest)
               : rest[0] == '{' && skips_values ? LengthOfBraced(rest)
                                                : std::max<std::size_t>(word, 1);
      done += rest.substr(0, length);
    }
    at += length;
  }
  return done;
}

// Whether a condition has a value or a status after `before`.
bool ExpectsValue(std::string_view before) {
  while (before.ends_with(' ')) before.remove_suffix(1);
  if (before.ends_with("->")) return false;
  const auto ends = [before](std::string_view end) { return before.ends_with(end); };
  return ends("=") || ends("<") || ends(">") || ends(" is") || ends(" is not") ||
         ends(" contains") || ends(" becomes") || ends("noted");
}

}  // namespace

std::string internal::RenameNodesIn(std::string_view text,
                                    absl::FunctionRef<NodeId(NodeId)> rename) {
  return ReplaceWords(text, false, [&](std::string_view rest, std::size_t word, std::string& done) {
    const auto node = NodeId::Parse(rest.substr(0, word));
    if (node.has_value()) done += rename(*node).ToString();
    return node.has_value() ? word : 0;
  });
}

std::string ClusterLayout::WithNames(std::string_view text) const {
  if (!is_declared()) return std::string(text);
  return ReplaceWords(text, false, [&](std::string_view rest, std::size_t word, std::string& done) {
    const auto node = NodeId::Parse(rest.substr(0, word));
    if (node.has_value()) done += NameOf(*node);
    return node.has_value() ? word : 0;
  });
}

std::string ClusterLayout::WithNumbers(std::string_view text) const {
  if (!is_declared()) return std::string(text);
  return ReplaceWords(text, true, [&](std::string_view rest, std::size_t word, std::string& done) {
    const bool has_dot = word < rest.size() && rest[word] == '.';
    std::size_t length = word;
    std::optional<NodeId> node = Parse(rest.substr(0, word));
    if (!node.has_value() && has_dot) {
      for (++length; length < rest.size() && IsOfWord(rest[length]);) ++length;
      node = Parse(rest.substr(0, length));
    }
    const bool names_input = length < rest.size() && rest[length] == '#';
    if (!node.has_value() || names_input || (!has_dot && ExpectsValue(done))) return std::size_t{0};
    done += node->ToString();
    return length;
  });
}

}  // namespace stampede
