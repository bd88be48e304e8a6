#include "stampede/replay/report/markup.h"

#include "absl/strings/str_replace.h"
#include "stampede/core/text/message_text.h"

namespace stampede::report {

std::string EscapedForMarkup(std::string_view text) {
  return absl::StrReplaceAll(
      internal::WithoutControls(std::string(text)),
      {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\"", "&quot;"}, {"'", "&#39;"}});
}

}  // namespace stampede::report
