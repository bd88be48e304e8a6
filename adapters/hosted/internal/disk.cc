#include "stampede/hosted/internal/disk.h"

#include <algorithm>

#include "stampede/core/fingerprint.h"

namespace stampede::hosted::internal {

Disk::Disk(const std::map<std::string, File>& files, Journal journal)
    : journal_(std::move(journal)) {
  auto* body = new Body{0, {files.begin(), files.end()}, 0};
  body->digest = Fingerprint(body->files);
  body_ = Ref<const Body>(body);
}

Disk Disk::ChangedTo(const std::map<std::string, File>& files, Journal journal,
                     FileSystemKind kind) const {
  Disk changed;
  changed.body_ = body_ && Holds(files) ? body_ : Disk(files, {}).body_;
  changed.journal_ = std::move(journal);
  changed.kind_ = kind;
  changed.uptime_origin = uptime_origin;
  return changed;
}

const Disk::Files& Disk::files() const {
  static const auto& none = *new Files();
  return body_ ? body_->files : none;
}

// Files are never removed, so an equal number of files implies equal names.
bool Disk::Holds(const std::map<std::string, File>& files) const {
  return std::equal(files.begin(), files.end(), this->files().begin(), this->files().end(),
                    [](const auto& a, const auto& b) { return a.second == b.second; });
}

void Disk::KeepParts(const Disk& synced, const Disk& latest, DiskLoss loss, std::uint64_t key) {
  const bool keeps_synced =
      loss != DiskLoss::kEverything && loss != DiskLoss::kStale && loss != DiskLoss::kCorrupted;
  kind_ = latest.kind_;
  uptime_origin = loss == DiskLoss::kKilled ? latest.uptime_origin : std::nullopt;
  const Crash crash{keeps_synced ? latest.journal_ : journal_,
                    (keeps_synced ? synced.journal_ : journal_).size(), loss, key, kind_};
  journal_ = AfterCrash(crash);
  crashed_ = Ref<const Crashed>(new Crashed{0, crash, latest.body_});
}

std::vector<std::string> Disk::TellCrash() const {
  if (!crashed_) return {};
  std::vector<std::string> lines = internal::TellCrash(crashed_->crash);
  if (!crashed_->before) return lines;
  for (const auto& before : crashed_->before->files) {
    const auto left = std::find_if(files().begin(), files().end(),
                                   [&](const auto& file) { return file.first == before.first; });
    const File now = left == files().end() ? File() : left->second;
    if (now == before.second) continue;
    lines.push_back("the crash took " + Bytes(before.first).ToString() + " back from " +
                    before.second.ToString() + " to " + now.ToString());
  }
  return lines;
}

std::string Disk::ToString() const {
  std::string text;
  for (const auto& [name, file] : files()) {
    text += (text.empty() ? "" : "; ") + name + ": " + file.ToString();
  }
  const Image image = ImageOf(journal_);
  for (const auto& [name, inode] : image.inodes) {
    if (IsFolder(inode)) continue;
    const Content& content = image.contents.at(inode);
    std::uint64_t shown = 1 << 20;  // of a hole
    for (const auto& [offset, bytes] : content.extents()) shown += bytes.size();
    text += (text.empty() ? "" : "; ") + image.PathOf(name) + ": " +
            Bytes(content.Read(0, shown)).ToString();
  }
  return text.empty() ? "no files" : text;
}

}  // namespace stampede::hosted::internal
