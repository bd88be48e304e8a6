#include "stampede/core/text/unnamed.h"

#include <set>

namespace stampede::internal {

std::string EnumeratorIn(std::string_view spelled) {
  spelled = spelled.substr(0, spelled.rfind(']'));
  const std::string_view last = spelled.substr(spelled.find_last_of(" :)") + 1);
  const bool is_number =
      last.empty() || last[0] == '-' || last[0] == '\'' || (last[0] >= '0' && last[0] <= '9');
  return is_number ? "" : std::string(last);
}

std::string_view ClaimOfName(std::string_view type, const std::string& enumerator,
                             std::size_t number) {
  thread_local std::set<std::string> claims;
  const std::string which =
      enumerator.empty() ? "(" + std::to_string(number) + ")" : "::" + enumerator;
  return *claims.insert("EnumNames has a name for " + std::string(type) + which).first;
}

}  // namespace stampede::internal
