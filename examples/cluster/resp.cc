#include "resp.h"

#include <algorithm>
#include <charconv>
#include <optional>

namespace resp {
namespace {

Request Refused(std::string_view error) {
  return {0, {}, error};
}

// Takes a line such as "$5\r\n" off `rest`. Nothing if it has not arrived, or `error` is set.
std::optional<std::size_t> TakeCount(std::string_view& rest, char mark, std::size_t most,
                                     std::string_view& error) {
  constexpr std::size_t kLongest = 32;
  const std::size_t end = rest.substr(0, kLongest).find("\r\n");
  if (end == std::string_view::npos && rest.size() < kLongest) return std::nullopt;
  std::size_t count = 0;
  if (end != std::string_view::npos && rest[0] == mark) {
    const auto read = std::from_chars(rest.data() + 1, rest.data() + end, count);
    if (read.ec == std::errc() && read.ptr == rest.data() + end && count <= most) {
      rest.remove_prefix(end + 2);
      return count;
    }
  }
  error = mark == '*' ? "invalid multibulk length" : "invalid bulk length";
  return std::nullopt;
}

Request ParseLine(std::string_view bytes) {
  const std::size_t end = bytes.substr(0, kLongestLine).find('\n');
  if (end == std::string_view::npos)
    return bytes.size() < kLongestLine ? Request() : Refused("too big inline request");
  Request request{end + 1, {}, {}};
  for (std::size_t begin = 0; begin < end;) {
    const std::size_t space = bytes.find_first_of(" \t\r\n", begin);
    if (space > begin) request.words.push_back(bytes.substr(begin, space - begin));
    begin = space + 1;
  }
  if (bytes.substr(0, end).find_first_of("\"'") == std::string_view::npos) return request;
  return Refused("quotes in an inline request are not supported");
}

}  // namespace

Request ParseRequest(std::string_view bytes) {
  if (!bytes.starts_with('*')) return ParseLine(bytes);
  Request request;
  std::string_view rest = bytes;
  const auto count = TakeCount(rest, '*', kMostWords, request.error);
  if (!count.has_value()) return request;
  while (request.words.size() < *count) {
    const auto length = TakeCount(rest, '$', kLongestWord, request.error);
    if (!length.has_value()) return request;
    if (bytes.size() - rest.size() + *length > kLongestRequest) return Refused("too big request");
    if (rest.size() < *length + 2) return request;
    if (rest.substr(*length, 2) != "\r\n") return Refused("a bulk string ends with CR LF");
    request.words.push_back(rest.substr(0, *length));
    rest.remove_prefix(*length + 2);
  }
  request.size = bytes.size() - rest.size();
  return request;
}

std::string Bulk(std::string_view bytes) {
  return std::string("$").append(std::to_string(bytes.size())).append("\r\n").append(bytes) +
         "\r\n";
}

std::string Error(std::string_view text) {
  std::string line = std::string("-ERR ").append(text);
  std::replace_if(
      line.begin(), line.end(), [](char letter) { return letter < ' ' || letter > '~'; }, '?');
  return line + "\r\n";
}

}  // namespace resp
