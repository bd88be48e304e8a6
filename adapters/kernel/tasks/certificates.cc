// Notices certificates that are not yet valid. Runs begin on a fixed date in the past, so TLS fails
// with a certificate that was made today, and each library reports that in its own words.
#include <algorithm>
#include <ctime>
#include <string>
#include <string_view>

#include "absl/strings/escaping.h"
#include "stampede/kernel/disk/open_file.h"
#include "stampede/kernel/tasks/machine.h"

namespace stampede::kernel {
namespace {

// The latest notBefore in DER, in seconds since 1970; or 0. A Validity is a sequence of two times,
// and those before 2050 are UTCTime: RFC 5280, section 4.1.2.5.
std::time_t LatestStartInDer(std::string_view der) {
  std::time_t latest = 0;
  for (const std::string_view head : {"\x30\x1E\x17\x0D", "\x30\x20\x17\x0D"}) {
    for (std::size_t at = der.find(head); at != der.npos; at = der.find(head, at + 1)) {
      const std::string time(der.substr(at + head.size(), sizeof("YYMMDDhhmmss")));
      std::tm parts{};
      if (time < "50" && strptime(time.c_str(), "%y%m%d%H%M%SZ", &parts) != nullptr)
        latest = std::max(latest, timegm(&parts));
    }
  }
  return latest;
}

// The same for a file with DER, as a Java key store has it, or with PEM (RFC 7468).
std::time_t LatestStartIn(std::string_view file) {
  constexpr std::string_view kEndOfLabel = "CERTIFICATE-----";
  std::time_t latest = LatestStartInDer(file);
  for (std::size_t at = 0; (at = file.find(kEndOfLabel, at)) != file.npos;) {
    at += kEndOfLabel.size();
    std::string der;
    if (absl::Base64Unescape(std::string(file.substr(at, file.find('-', at) - at)), &der))
      latest = std::max(latest, LatestStartInDer(der));
  }
  return latest;
}

// The system's trust store has new roots that no node uses.
bool IsOfSystem(std::string_view path) {
  constexpr std::string_view kFolders[] = {"/lib", "/usr/lib", "/usr/share/ca-certificates",
                                           "/etc/ssl/certs"};
  return std::ranges::any_of(kFolders,
                             [path](std::string_view top) { return IsAtOrBelow(path, top); });
}

}  // namespace

// The file is read past the faults, so that this leaves no mark on the run.
void Machine::LookForCertificate(int opened) {
  constexpr std::int64_t kMaxSize = 32 << 10;
  std::string bytes;
  if (const auto* const own = Find<OpenFile>(opened)) {
    if (own->may_read() && own->size() > 0 && own->size() <= kMaxSize)
      bytes = volume().image().contents.at(own->inode()).Read(0, kMaxSize);
  } else if (const auto* const mounted = Find<MountedFile>(opened)) {
    const Mount::File& file = mounted->file;
    if (file.status.st_size > kMaxSize || IsOfSystem(file.path) || !host_files().Holds(file.path))
      return;
    bytes.resize(static_cast<std::size_t>(file.status.st_size));
    host_files().Read(file, 0, bytes);
  }
  if (const std::time_t start = LatestStartIn(bytes); start != 0)
    task().program.certificates[Find(opened)->Path()] = start;
}

void Machine::NoteFutureCertificates() {
  constexpr std::time_t kDay = 86'400;
  constexpr std::time_t kClockSkew = 60;  // another node may have issued it just now
  const std::time_t now = (clocks_.uptime + clocks_.wall_ahead) / 1'000'000'000;
  for (const auto& [path, start] : std::exchange(task().program.certificates, {})) {
    const std::time_t next_day = start + kDay;
    std::tm parts{};
    char day[sizeof("YYYY-MM-DD")] = {};
    if (start > now + kClockSkew &&
        std::strftime(day, sizeof(day), "%F", gmtime_r(&next_day, &parts)) > 0)
      Note(CaveatKind::kFutureCertificate, path + R"( (valid with "date": ")" + day + "\")");
  }
}

}  // namespace stampede::kernel
