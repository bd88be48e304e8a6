#include "stampede/binaries/assertions.h"

#include <algorithm>
#include <sys/sysmacros.h>

#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/message_text.h"
#include "stampede/kernel/process.h"

namespace stampede::binaries {
namespace {

// The SDK of C++ never flushes. But glibc buffers a file with the number of a terminal by lines.
void StatAsTerminal(struct stat& status) {
  constexpr unsigned kOfTerminals = 136;
  status.st_mode = S_IFCHR | 0666;
  status.st_rdev = makedev(kOfTerminals, 1);
  status.st_nlink = 1;
}

// Finds the keys that decide, in a line whose details are no JSON.
Json Salvaged(std::string_view line) {
  Json keys;
  for (const std::string key : {"assert_type", "condition", "display_type", "hit", "message"}) {
    const std::size_t colon = line.find(':', line.find('"' + key + '"'));
    const std::string_view rest = colon == line.npos ? "" : line.substr(colon + 1, 2'000);
    for (std::size_t end = 0;
         !keys.contains(key) && (end = rest.find_first_of(",}", end + 1)) != rest.npos;) {
      if (const auto value = ParseJson(rest.substr(0, end)); value.ok()) keys[key] = *value;
    }
  }
  return {{"antithesis_assert", keys}};
}

// A kill may come between two writes of a long line. That hides nothing if the line has already
// said that it is no failed assertion.
bool IsCutHarmlessly(std::string_view line) {
  const std::size_t name = line.find("antithesis_assert");
  if (name == line.npos) return line.find("\":") != line.npos;  // an event of another name
  Json keys = Salvaged(line)["antithesis_assert"];
  return name == line.rfind("antithesis_assert") &&
         (keys["hit"] == false || keys["assert_type"] == "sometimes" ||
          (keys["condition"] == true && keys["display_type"] != "Unreachable"));
}

void NoteUnread(const Assertions& assertions, std::string_view line) {
  assertions.listener().notes().Note(CaveatKind::kUnreadAssertion,
                                     internal::AsAscii(std::string(line.substr(0, 60))));
}

// Each process of an SDK opens it by itself, and truncates it.
class ReportFile final : public kernel::Description {
 public:
  ReportFile(kernel::Process& process, int initial_flags, const Assertions& assertions)
      : Description(process, initial_flags), assertions_(assertions) {}
  ReportFile(const ReportFile&) = delete;
  ReportFile& operator=(const ReportFile&) = delete;
  ~ReportFile() override {
    if (!IsBlank() && !IsCutHarmlessly(line_)) NoteUnread(assertions_, line_);
  }

  kernel::Result Read(std::span<char>) override { return 0; }
  // Some scripts end no line.
  kernel::Result Write(std::string_view bytes) override {
    constexpr std::size_t kLongestLine = 16 << 20;
    for (const char letter : bytes) {
      if (letter == '{' && EndsObject() && assertions_.Hear(line_)) line_.clear();
      if (letter != '\n' && line_.size() < kLongestLine) line_ += letter;
      if (letter != '\n' || IsBlank()) continue;
      if (!assertions_.Hear(line_)) NoteUnread(assertions_, line_);
      line_.clear();
    }
    if (EndsObject() && assertions_.Hear(line_)) line_.clear();
    return std::ssize(bytes);
  }
  kernel::Result WriteAt(std::int64_t, std::string_view bytes) override { return Write(bytes); }
  kernel::Result Seek(std::int64_t, int) override { return 0; }
  kernel::Result Truncate(std::int64_t) override { return 0; }
  void Stat(struct stat& status) const override { StatAsTerminal(status); }
  bool can_be_polled() const override { return false; }

 private:
  bool IsBlank() const { return line_.find_first_not_of(" \t\r") == line_.npos; }
  bool EndsObject() const { return !IsBlank() && line_[line_.find_last_not_of(" \t\r")] == '}'; }

  const Assertions& assertions_;
  std::string line_;
};

// A write of a number of seconds waits until the faults of the run have ended. If it ended them, a
// driver that always asks for a quiet period would leave a hunt without faults.
constexpr std::string_view kQuietDevice = "/dev/assertions/quiet";
class QuietDevice final : public kernel::Description {
 public:
  QuietDevice(kernel::Process& process, const Assertions& assertions)
      : Description(process, O_WRONLY), assertions_(assertions) {}

  kernel::Result Read(std::span<char>) override { return 0; }
  kernel::Result Write(std::string_view bytes) override {
    constexpr double kMaxSeconds = 3'600;
    double seconds = 0;
    if (!absl::SimpleAtod({bytes.data(), bytes.size()}, &seconds) || !(seconds >= 0))
      return -EINVAL;
    const Duration period = Seconds(static_cast<std::int64_t>(std::min(seconds, kMaxSeconds)));
    while (seconds > 0 && !assertions_.listener().have_faults_stopped(period)) {
      const LocalTime next = process_.env().Now() + Milliseconds(200);
      process_.WaitUntil([] { return false; }, next);
      if (process_.env().Now() < next) return -EAGAIN;  // a signal has come
    }
    return std::ssize(bytes);
  }
  void Stat(struct stat& status) const override { StatAsTerminal(status); }

 private:
  const Assertions& assertions_;
};

// Makes null of the numbers that JSON lacks, and a space of each control and each byte outside of
// ASCII.
std::string WithoutOddValues(std::string_view line) {
  std::string plain = absl::StrReplaceAll(std::string(line), {{"NaN", "null"},
                                                              {"-Infinity", "null"},
                                                              {"Infinity", "null"},
                                                              {":nan", ":null"},
                                                              {":-nan", ":null"},
                                                              {":inf", ":null"},
                                                              {":-inf", ":null"}});
  std::ranges::replace_if(
      plain, [](unsigned char letter) { return letter < ' ' || letter > '~'; }, ' ');
  return plain;
}

const Json& MemberOf(const Json& json, const char* key) {
  static const auto& none = *new Json();
  return json.contains(key) ? json[key] : none;
}

// Programs may put anything there, and it goes into one line.
std::string TextIn(const Json& json, const char* key) {
  const Json& value = MemberOf(json, key);
  return internal::WithoutControls(internal::Clipped(value.is_string() ? value.get<std::string>()
                                                     : value.is_null() ? ""
                                                                       : JsonLine(value),
                                                     2'000));
}

std::vector<std::string> DetailsOf(const Json& assertion) {
  std::vector<std::string> details;
  const Json& place = MemberOf(assertion, "location");
  if (const std::string file = TextIn(place, "file"); !file.empty()) {
    const std::string function = TextIn(place, "function");
    details.push_back("at " + file + ":" + TextIn(place, "begin_line") +
                      (function.empty() ? "" : ", in " + function));
  }
  if (!MemberOf(assertion, "details").empty())
    details.push_back("details: " + TextIn(assertion, "details"));
  return details;
}

}  // namespace

bool Assertions::Hear(std::string_view line) const {
  // Python writes NaN, and C++ bytes that are no UTF-8. A failure must not go unheard for that.
  auto parsed = ParseJson(line);
  if (!parsed.ok()) parsed = ParseJson(WithoutOddValues(line));
  const bool is_closed = std::ranges::count(line, '{') == std::ranges::count(line, '}');
  const std::size_t first = line.find("antithesis_assert");
  if (!parsed.ok() && is_closed && first != line.npos && first == line.rfind("antithesis_assert"))
    parsed = Salvaged(line);
  if (!parsed.ok() || !parsed->is_object()) return false;
  const Json& json = *parsed;
  if (MemberOf(MemberOf(json, "antithesis_setup"), "status") == "complete")
    listener_.on_line("setup complete");
  if (!json.contains("antithesis_assert")) return true;
  const Json& assertion = json["antithesis_assert"];
  std::string message = TextIn(assertion, "message");
  if (message.empty()) message = TextIn(assertion, "id");
  if (message.empty()) message = "without a message";
  const bool is_hit = MemberOf(assertion, "hit") != false;
  const Json& condition = MemberOf(assertion, "condition");
  const std::string type = TextIn(assertion, "assert_type");
  // The Python SDK reports it with a true condition, and the other SDKs with a false one.
  const bool is_unreachable = TextIn(assertion, "display_type") == "Unreachable";
  if (is_hit && !condition.is_boolean() && !is_unreachable) {
    NoteUnread(*this, line);  // the program may never end the line, or close the file
    return false;
  }
  const bool holds = is_hit && condition == true && !is_unreachable;
  const bool fails = is_hit && !holds && type != "sometimes";
  if (MemberOf(assertion, "must_hit") != false && !is_unreachable)
    listener_.notes().Note(CaveatKind::kAssertion, message, holds || fails);
  const bool is_of_coverage = type == "sometimes" || type == "reachability";
  if (!is_of_coverage) listener_.notes().Note(CaveatKind::kNothingJudged, "", is_hit);
  if (holds && is_of_coverage) listener_.on_hit(message);
  // A name without a space would be taken for that of an invariant.
  if (fails)
    listener_.on_failure({message.find(' ') == message.npos ? "assertion " + message : message,
                          DetailsOf(assertion)});
  return true;
}

kernel::Result Assertions::Look(File& file, bool) const {
  StatAsTerminal(file.status);
  if (file.path == kFolderOfAssertions) file.status.st_mode = S_IFDIR | 0777;
  if (file.path == kStopFaultsProgram) {
    file.text = "#!/bin/sh\necho \"${1:-1}\" >" + std::string(kQuietDevice) + "\n";
    file.status.st_mode = S_IFREG | 0555;
    file.status.st_size = std::ssize(file.text);
  }
  return 0;
}

kernel::Result Assertions::Open(kernel::Process& process, const std::string& path, int flags,
                                std::shared_ptr<kernel::Description>& opened) const {
  if (path == kQuietDevice) {
    opened = std::make_shared<QuietDevice>(process, *this);
    return 0;
  }
  if (path == kFolderOfAssertions || path == kStopFaultsProgram || (flags & O_DIRECTORY) != 0)
    return Mount::Open(process, path, flags, opened);
  opened =
      std::make_shared<ReportFile>(process, flags & (O_ACCMODE | O_APPEND | O_NONBLOCK), *this);
  return 0;
}

}  // namespace stampede::binaries
