// Escapes text for XML and HTML.
#ifndef STAMPEDE_REPLAY_REPORT_MARKUP_H_
#define STAMPEDE_REPLAY_REPORT_MARKUP_H_

#include <string>
#include <string_view>

namespace stampede::report {

// Escapes text for content or an attribute. Control characters, which XML forbids, become spaces.
std::string EscapedForMarkup(std::string_view text);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_MARKUP_H_
