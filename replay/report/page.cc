#include "stampede/replay/report/page.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/escaping.h"
#include "stampede/core/process/check.h"
#include "stampede/replay/compression.h"
#include "stampede/replay/report/markup.h"

namespace stampede::report {
namespace {

// Returns the text before the placeholder, and advances `rest` past the placeholder.
std::string_view TakeUpTo(std::string_view placeholder, std::string_view& rest) {
  const std::size_t at = rest.find(placeholder);
  STAMPEDE_CHECK(at != std::string_view::npos, "the page has a place for what it shows");
  const std::string_view before = rest.substr(0, at);
  rest.remove_prefix(at + placeholder.size());
  return before;
}

}  // namespace

std::string WritePage(const PageContents& contents) {
  std::string_view rest = PageTemplate();
  std::string page(TakeUpTo("@TITLE@", rest));
  page += EscapedForMarkup(contents.title);
  page += TakeUpTo("@DATA@", rest);
  const auto compressor = NewCompressor(Compression::kGzip);
  std::string bytes;
  WritePageData(contents, [&](std::string_view text) { compressor->Add(text, bytes); });
  compressor->Finish(bytes);
  page += absl::Base64Escape(bytes);
  page += rest;
  return page;
}

}  // namespace stampede::report
