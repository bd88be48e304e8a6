// Test results in JUnit's XML, which CI systems show.
#ifndef STAMPEDE_HUNT_FILES_JUNIT_H_
#define STAMPEDE_HUNT_FILES_JUNIT_H_

#include <ostream>
#include <string>
#include <string_view>
#include <vector>

namespace stampede {

struct JunitCase {
  std::string group;  // the class name
  std::string name;
  double seconds = 0;
  std::string failure = {};               // one sentence; empty if the case passed
  std::vector<std::string> details = {};  // of the failure
  std::string skipped = {};               // why the case was skipped; empty if it was not
};

// Always writes well-formed XML: invalid characters become U+FFFD. Cases with the same name in a
// group get a number from the second on, because GitLab would show only the first.
void WriteJunit(std::string_view suite, const std::vector<JunitCase>& cases, std::ostream& out);

// Escapes `text` for an element or an attribute.
std::string XmlText(std::string_view text);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FILES_JUNIT_H_
