#include "stampede/hosted/internal/journal.h"

#include <set>
#include <utility>
#include <vector>

#include "stampede/core/keyed_random.h"

namespace stampede::hosted::internal {
namespace {

using Kind = Change::Kind;

// For each position in the journal: whether a completed sync covers the change. Syncing a file does
// not cover its name; see fsync(2).
std::vector<bool> Covered(const Journal& journal, std::uint64_t done) {
  std::vector<bool> covered(journal.size() + 1);
  std::set<std::uint64_t> files;
  std::set<std::string_view> folders;
  bool all = false;
  for (std::uint64_t place = done; place > 0; --place) {
    const Change& change = journal.At(place);
    switch (change.kind) {
      case Kind::kWrite:
      case Kind::kResize: covered[place] = all || files.contains(change.inode); break;
      case Kind::kName: {
        const Bytes& name = change.path.view().empty() ? change.data : change.path;
        covered[place] = all || folders.contains(FolderOf(name.view()));
        break;
      }
      case Kind::kSyncFile: files.insert(change.inode); break;
      case Kind::kSyncFolder: folders.insert(change.path.view()); break;
      case Kind::kSyncAll: all = true; break;
      case Kind::kBlock: break;
    }
  }
  return covered;
}

// Returns a short, fully synced journal that produces the image. Files without a name are dropped.
Journal JournalOf(Image image) {
  Journal journal;
  for (const auto& [path, inode] : image.inodes) {
    journal.Append({.kind = Kind::kName, .inode = inode, .path = Bytes(path)});
    journal.Append({.kind = Kind::kWrite, .inode = inode, .data = Bytes(image.contents[inode])});
  }
  if (!journal.empty()) journal.Append({Kind::kSyncAll});
  return journal;
}

}  // namespace

std::string_view FolderOf(std::string_view path) {
  const std::size_t slash = path.rfind('/');
  return path.substr(0, slash == std::string_view::npos ? 0 : slash);
}

void Image::Apply(const Change& change) {
  const std::string_view data = change.data.view();
  if (change.kind == Kind::kWrite) {
    std::string& content = contents[change.inode];
    if (content.size() < change.offset) content.resize(change.offset);
    content.replace(change.offset, data.size(), data);
  } else if (change.kind == Kind::kResize) {
    contents[change.inode].resize(change.offset);
  } else if (change.kind == Kind::kName) {
    // After a crash the inode may have an older name than `data`. A file never has two names.
    if (!data.empty()) {
      std::erase_if(inodes, [&](const auto& named) { return named.second == change.inode; });
    }
    if (!change.path.view().empty()) inodes[std::string(change.path.view())] = change.inode;
    contents.try_emplace(change.inode);
  }
}

Image ImageOf(const Journal& journal) {
  Image image;
  for (std::uint64_t place = 1; place <= journal.size(); ++place) image.Apply(journal.At(place));
  return image;
}

Journal AfterCrash(const Journal& journal, std::uint64_t done, DiskLoss loss, std::uint64_t key) {
  const std::vector<bool> covered = Covered(journal, done);
  Image image;
  // A sector holds one of its earlier states: after one lost write, its later writes are lost too.
  std::set<std::pair<std::uint64_t, std::uint64_t>> stale;
  std::uint64_t unsynced = 0;
  for (std::uint64_t place = 1; place <= journal.size(); ++place) {
    const Change& change = journal.At(place);
    if (change.kind == Kind::kBlock && place > done) break;  // the node never got past it
    if (change.kind > Kind::kName) continue;
    if (covered[place] || loss == DiskLoss::kNothing) {
      image.Apply(change);
      continue;
    }
    if (loss != DiskLoss::kTorn) continue;
    const std::uint64_t draw = Draw(key, ++unsynced);
    const bool writes = change.kind == Kind::kWrite;
    const std::pair sector(change.inode, change.offset / kSectorSize);
    if (Chance(draw, kMillion / 2) && !(writes && stale.contains(sector))) {
      image.Apply(change);
    } else if (writes) {
      stale.insert(sector);
      // The size of a file may reach the disk before its data (Pillai et al., OSDI 2014).
      std::string& content = image.contents[change.inode];
      const std::uint64_t end = change.offset + change.data.view().size();
      if (content.size() < end && Chance(Mix(draw, 1), kMillion / 2)) content.resize(end);
    }
  }
  return JournalOf(std::move(image));
}

}  // namespace stampede::hosted::internal
