#include "stampede/hosted/library/replicated_map.h"

#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace stampede::hosted::internal {
namespace {

using harness::Outcome;
using Words = std::vector<absl::string_view>;

// "c0#4"
bool ParseRequest(absl::string_view text, Request& request) {
  if (!absl::ConsumePrefix(&text, "c")) return false;
  const std::pair<absl::string_view, absl::string_view> parts = absl::StrSplit(text, '#');
  std::uint32_t client = 0;
  const bool is_valid =
      absl::SimpleAtoi(parts.first, &client) && absl::SimpleAtoi(parts.second, &request.number);
  request.client = static_cast<std::uint16_t>(client);
  return is_valid && client == request.client;
}

}  // namespace

// The key comes last, because it may have spaces.
std::string ReplicatedMap::CommandOf(const Request& request, const harness::Operation& operation) {
  std::string command = absl::StrCat("c", request.client, "#", request.number, " ",
                                     std::string(EnumName(operation.type)), " ");
  for (const auto& number : {operation.value, operation.from, operation.to}) {
    if (number.has_value()) absl::StrAppend(&command, *number, " ");
  }
  return command + absl::CEscape(operation.key.value_or(""));
}

std::optional<ReplicatedMap::Executed> ReplicatedMap::Execute(std::string_view command) {
  const Words head =
      absl::StrSplit(absl::string_view(command.data(), command.size()), absl::MaxSplits(' ', 2));
  Executed executed;
  if (head.size() < 3 || !ParseRequest(head[0], executed.request)) return std::nullopt;
  const int count = head[1] == "cas" ? 2 : head[1] == "write" ? 1 : 0;
  const Words words = absl::StrSplit(head[2], absl::MaxSplits(' ', count));
  std::int64_t first = 0;
  std::int64_t last = 0;
  std::string key;
  if (std::ssize(words) != count + 1 || (count == 0 && head[1] != "read") ||
      !absl::CUnescape(words.back(), &key) ||
      (count > 0 &&
       !(absl::SimpleAtoi(words[0], &first) && absl::SimpleAtoi(words.end()[-2], &last))))
    return std::nullopt;

  std::uint64_t& latest = latest_[executed.request.client];
  if (executed.request.number <= latest) return executed;
  latest = executed.request.number;
  harness::Result& result = executed.result.emplace();
  const std::int64_t* value = rows_.Find(key);
  if (count != 1 && value == nullptr) {
    result.outcome = Outcome::kKeyDoesNotExist;
  } else if (count == 0) {
    result.value = *value;
  } else if (count == 2 && *value != first) {
    result.outcome = Outcome::kPreconditionFailed;
  } else {
    rows_.Put(key, last);
  }
  return executed;
}

std::optional<ReplicatedMap::Executed> ReplicatedMap::Read(std::string_view command) const {
  if (command.find(" read ") != command.find(' ')) return std::nullopt;
  ReplicatedMap without_clients;
  without_clients.rows_ = rows_;
  return without_clients.Execute(command);
}

// The index, a line for each client, and one for each row.
std::string ReplicatedMap::Save(std::uint64_t index) const {
  std::string text = absl::StrCat("snapshot ", index);
  for (const auto& [client, number] : latest_) absl::StrAppend(&text, "\nc", client, "#", number);
  for (const auto& [key, value] : rows_)
    absl::StrAppend(&text, "\n", value, " ", absl::CEscape(key));
  return text;
}

std::optional<std::uint64_t> ReplicatedMap::Load(std::string_view snapshot) {
  Words lines = absl::StrSplit(absl::string_view(snapshot.data(), snapshot.size()), '\n');
  std::uint64_t index = 0;
  if (!absl::ConsumePrefix(lines.data(), "snapshot ") || !absl::SimpleAtoi(lines[0], &index))
    return std::nullopt;
  *this = {};
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const Words row = absl::StrSplit(lines[i], absl::MaxSplits(' ', 1));
    std::string key;
    if (Request request; ParseRequest(lines[i], request)) {
      latest_[request.client] = request.number;
    } else if (std::int64_t value = 0; row.size() == 2 && absl::SimpleAtoi(row[0], &value) &&
                                       absl::CUnescape(row[1], &key)) {
      rows_.Put(key, value);
    } else {
      return std::nullopt;
    }
  }
  return index;
}

}  // namespace stampede::hosted::internal
