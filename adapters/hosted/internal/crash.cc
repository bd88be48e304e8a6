#include "stampede/hosted/internal/crash.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/core/process/fault_hits.h"

namespace stampede::hosted::internal {
namespace {

// Not Kind, which a unity build sees in other sources.
using Does = Change::Kind;

constexpr std::uint64_t kCachePage = 4'096;

constexpr char kCachedPrefix[] = "readable, but not durable: the ";
constexpr char kKeptPrefix[] = "the crash kept the ";
constexpr char kOmittedPrefix[] = "... ";

enum class Fate : std::uint8_t {
  kDurable,
  kKept,
  kCached,  // after a kill: readable, and as durable as before
  kLost,
  kZeros,  // the write is lost, but the file is as long as if it were not
  kGarbage,
};

// The first write is there even if it has no bytes, and tells when the file was modified.
void AddContent(const Content& content, std::uint64_t inode, std::uint64_t time, Journal& journal) {
  if (!content.extents().contains(0)) journal.Append({.inode = inode, .time = time});
  std::uint64_t end = 0;
  for (const auto& [offset, bytes] : content.extents()) {
    journal.Append({.inode = inode, .offset = offset, .data = Bytes(bytes), .time = time});
    end = offset + bytes.size();
  }
  if (content.size() > end) journal.Append({Does::kResize, inode, content.size()});
  for (const auto& [offset, to] : content.reserved())
    journal.Append({.kind = Does::kReserve, .inode = inode, .offset = offset, .end = to});
}

// Returns a short, fully synced journal that produces the image. Files without a path are dropped.
Journal JournalOf(const Image& image) {
  Journal journal;
  std::set<std::uint64_t> added;
  for (const auto& [name, inode] : image.inodes) {
    if (!image.Reaches(name)) continue;
    journal.Append({.kind = Does::kName,
                    .inode = inode,
                    .path = Bytes(name),
                    .mode = image.modes.contains(inode) ? image.modes.at(inode) : 0});
    if (!added.insert(inode).second) continue;
    if (image.targets.contains(inode))
      journal.Append(
          {.kind = Does::kTarget, .inode = inode, .data = Bytes(image.targets.at(inode))});
    AddContent(image.contents.at(inode), inode,
               image.times.contains(inode) ? image.times.at(inode).modified : 0, journal);
  }
  if (!journal.empty()) journal.Append({Does::kSyncAll});
  return journal;
}

std::uint64_t EndOf(const Change& write) {
  return write.offset + write.data.view().size();
}

class Crasher {
 public:
  explicit Crasher(const Crash& crash) : crash_(crash), ext4_(crash.kind == FileSystemKind::kExt4) {
    // The node never got past a blocking sync that is not done.
    for (std::uint64_t place = 1; place <= crash.journal.size(); ++place) {
      const Change& change = crash.journal.At(place);
      if (change.kind == Does::kBlock && place > crash.done) break;
      rows_.push_back({&change});
    }
    FindAppends();
    FindSynced();
    FindRewritten();
    FindNamed();
    if (crash.loss == DiskLoss::kKilled) {
      Kill();
    } else {
      ext4_ ? FailLikeExt4() : FailLikePosix();
      LoseAttributes();
    }
  }

  Journal Left(std::vector<std::string>& damage) const {
    if (crash_.loss == DiskLoss::kKilled) return LeftByKill();
    Image image;
    std::map<std::uint64_t, int> names;  // that each inode was given, not counting renames
    for (const Row& row : rows_) {
      Change change = *row.change;
      if (change.kind == Does::kName) {
        // The inode has its mode, even if only a later name of it is kept.
        if (change.mode != 0) image.modes[change.inode] = change.mode;
        if (change.data.view().empty()) ++names[change.inode];
        if (names[change.inode] > 1) change.offset = Change::kOneOfSeveral;
      }
      if (row.fate <= Fate::kKept) image.Apply(change);
      if (row.fate >= Fate::kZeros) Fill(row, image.contents[row.change->inode]);
    }
    if (crash_.loss == DiskLoss::kRotten || crash_.loss == DiskLoss::kMisdirected)
      Damage(image, damage);
    return JournalOf(image);
  }

  // Adjacent writes with the same fate share a line.
  std::vector<std::string> Lines() const {
    std::vector<std::string> lines;
    Image image;
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      const Row& row = rows_[i];
      const Change& change = *row.change;
      std::uint64_t end = EndOf(change);
      const auto continues = [&](const Row& next) {
        return change.kind == Does::kWrite && next.change->kind == Does::kWrite &&
               next.change->inode == change.inode && next.change->offset == end &&
               next.fate == row.fate && next.dropped == row.dropped;
      };
      while (i + 1 < rows_.size() && continues(rows_[i + 1])) end = EndOf(*rows_[++i].change);
      if (row.fate != Fate::kDurable)
        lines.push_back(Tell(row, image.Show(change, end - change.offset)));
      if (change.kind == Does::kName) image.Apply(change);
    }
    return lines;
  }

 private:
  struct Row {
    const Change* change = nullptr;
    std::uint64_t size = 0;  // of the file before a write
    bool replaces = false;   // a rename onto a file that exists
    bool synced = false;     // a completed sync covers it
    bool dropped = false;    // a sync of it has failed, and nothing has written its page since
    std::optional<bool> named = {};  // whether the crash keeps it, if its tear names writes
    Fate fate = Fate::kDurable;

    bool changes() const { return change->kind <= Does::kName; }
    bool writes() const { return change->kind == Does::kWrite; }
    bool appends() const { return writes() && EndOf(*change) > size; }
  };

  bool tears() const { return crash_.loss == DiskLoss::kTorn || crash_.loss == DiskLoss::kGarbled; }

  void FindAppends() {
    std::map<std::uint64_t, std::uint64_t> sizes;
    std::set<std::string_view> names;
    for (Row& row : rows_) {
      const Change& change = *row.change;
      if (change.kind == Does::kResize) sizes[change.inode] = change.offset;
      if (change.kind == Does::kWrite) {
        std::uint64_t& size = sizes[change.inode];
        row.size = std::exchange(size, std::max(size, EndOf(change)));
      } else if (change.kind == Does::kName) {
        names.erase(change.data.view());
        row.replaces = !change.path.view().empty() && !names.insert(change.path.view()).second;
      }
    }
  }

  // The sync of a file does not cover its name; see fsync(2). ext4 logs the name with the inode.
  void FindSynced() {
    std::set<std::uint64_t> files;
    std::set<std::uint64_t> whole;  // those of them whose sync was not one of O_SYNC
    std::set<std::pair<std::uint64_t, std::uint64_t>> pages;
    std::set<std::uint64_t> failed;  // the next sync of these has failed
    std::set<std::string_view> folders;
    bool all = false;
    for (std::size_t place = rows_.size(); place > 0; --place) {
      Row& row = rows_[place - 1];
      const Change& change = *row.change;
      if (row.changes()) {
        const Bytes& name = change.path.view().empty() ? change.data : change.path;
        const bool names = change.kind == Does::kName;
        row.synced = all || ((!names || ext4_) && files.contains(change.inode)) ||
                     (names && folders.contains(FolderOf(name.view())));
        if (row.writes() && !all && !whole.contains(change.inode))
          row.synced = pages.contains({change.inode, change.offset / kCachePage});
        row.dropped = row.writes() && failed.contains(change.inode);
      } else if (change.kind == Does::kSyncFailed) {
        failed.insert(change.inode);
      } else if (change.kind == Does::kGiven ||
                 (change.kind == Does::kSyncAll && place <= crash_.done)) {
        all = true;
        failed.clear();
      } else if (change.kind == Does::kSyncFile && place <= crash_.done) {
        files.insert(change.inode);
        if (change.end == 0) whole.insert(change.inode);
        for (auto page = change.offset / kCachePage; page * kCachePage < change.end; ++page)
          pages.emplace(change.inode, page);
        failed.erase(change.inode);
      } else if (change.kind == Does::kSyncFolder && place <= crash_.done) {
        folders.insert(change.path.view());
      }
    }
  }

  // A later write makes its whole page dirty again. The bytes that a failed sync has dropped from
  // that page are still in the cache, and reach the disk with it.
  void FindRewritten() {
    std::map<std::pair<std::uint64_t, std::uint64_t>, bool> is_synced;  // by inode and page
    for (std::size_t place = rows_.size(); place > 0; --place) {
      Row& row = rows_[place - 1];
      if (!row.writes()) continue;
      const std::pair page(row.change->inode, row.change->offset / kCachePage);
      if (!row.dropped) {
        is_synced[page] |= row.synced;
      } else if (const auto later = is_synced.find(page); later != is_synced.end()) {
        row.dropped = false;
        row.synced = later->second;
      }
    }
  }

  void FindNamed() {
    if (!stampede::internal::IsNamedTear(crash_.key)) return;
    std::size_t unsynced = 0;
    for (Row& row : rows_) {
      if (row.changes() && !row.synced && !row.dropped)
        row.named = stampede::internal::TearNames(crash_.key, unsynced++);
    }
  }

  // The pages of a failed sync are clean, so the kernel may evict them or not (Rebello et al., "Can
  // Applications Recover from fsync Failures?", ATC 2020).
  void Kill() {
    for (Row& row : rows_) {
      if (row.changes() && (!row.synced || row.dropped)) row.fate = Fate::kCached;
      if (row.dropped && (Draw(crash_.key, row.change->inode) & 1) != 0) row.fate = Fate::kZeros;
    }
  }
  Journal LeftByKill() const {
    Journal left;
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      const Row& row = rows_[i];
      const Change& change = *row.change;
      const bool syncs = Does::kSyncFile <= change.kind && change.kind <= Does::kSyncAll;
      if (row.fate != Fate::kZeros && (!syncs || i < crash_.done)) left.Append(change);
      if (row.fate == Fate::kZeros && row.appends())
        left.Append({Does::kResize,
                     change.inode,
                     EndOf(change),
                     {},
                     {},
                     change.offset <= row.size ? Change::kReserves : 0});
    }
    return left;
  }

  // A later sync writes the size of the file, but not the pages that a failed one has dropped.
  Fate FateOfDropped(const Row& row) const {
    if (!row.synced && crash_.loss != DiskLoss::kNothing) return Fate::kLost;
    return crash_.loss == DiskLoss::kGarbled ? Fate::kGarbage : Fate::kZeros;
  }
  // A sector holds one of its earlier states: after one lost write, its later writes are lost too.
  bool KeepsSector(const Row& row, std::uint64_t draw) {
    const std::pair sector(row.change->inode, row.change->offset / kSectorSize);
    if (row.named.value_or(Chance(draw, kMillion / 2)) && !stale_.contains(sector)) return true;
    stale_.insert(sector);
    return false;
  }

  void FailLikePosix() {
    std::uint64_t unsynced = 0;
    for (Row& row : rows_) {
      if (row.dropped) row.fate = FateOfDropped(row);
      if (!row.changes() || row.synced || row.dropped) continue;
      row.fate = crash_.loss == DiskLoss::kNothing ? Fate::kKept : Fate::kLost;
      if (!tears()) continue;
      const std::uint64_t draw = Draw(crash_.key, ++unsynced);
      if (row.writes() ? KeepsSector(row, draw) : row.named.value_or(Chance(draw, kMillion / 2))) {
        row.fate = Fate::kKept;
      } else if (row.writes() && Chance(Mix(draw, 1), kMillion / 2)) {
        // The size of a file may reach the disk before its data (Pillai et al., OSDI 2014).
        row.fate = crash_.loss == DiskLoss::kGarbled ? Fate::kGarbage : Fate::kZeros;
      }
    }
  }

  // The journal of ext4 keeps the first so many names and truncations. A file grows only by data
  // that is on the disk. Overwritten sectors keep no order (Pillai et al., table 1).
  void FailLikeExt4() {
    std::size_t committed = 0;
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      if (rows_[i].synced && (!rows_[i].writes() || rows_[i].appends())) committed = i + 1;
    }
    std::size_t kept = crash_.loss == DiskLoss::kNothing ? rows_.size() : committed;
    if (tears() && !stampede::internal::IsNamedTear(crash_.key))
      kept += Below(Draw(crash_.key, 0), rows_.size() - committed + 1);
    for (std::size_t i = kept; tears() && i < rows_.size(); ++i) {
      if (rows_[i].named.value_or(false)) kept = i + 1;
    }
    // The data of a file that replaces another precede the rename: auto_da_alloc in ext4(5).
    std::map<std::uint64_t, std::size_t> flushed;
    for (std::size_t i = 0; i < kept; ++i) {
      if (rows_[i].replaces) flushed[rows_[i].change->inode] = i;
    }
    // So do those of a file that was replaced by truncation, from its close on.
    std::map<std::uint64_t, std::size_t> cut_at;
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      const Change& change = *rows_[i].change;
      if (change.kind == Does::kResize) cut_at[change.inode] = i;
      if (change.kind == Does::kReplaced && cut_at[change.inode] < kept) {
        flushed[change.inode] = std::max(flushed[change.inode], i);
        kept = std::max(kept, i);
      }
    }
    committed_ = kept;
    std::set<std::uint64_t> cut;        // an append is lost, and so are later ones
    std::set<std::uint64_t> elsewhere;  // a truncation is lost, and later writes went to new blocks
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      Row& row = rows_[i];
      const std::uint64_t inode = row.change->inode;
      if (row.dropped) row.fate = FateOfDropped(row);
      if (!row.changes() || row.synced || row.dropped) continue;
      const std::uint64_t draw = Draw(crash_.key, i + 1);
      bool keeps = i < kept;
      if (row.writes() && i >= flushed[inode] && crash_.loss != DiskLoss::kNothing) {
        keeps = tears() && !elsewhere.contains(inode) && (keeps || !row.appends()) &&
                (row.appends()
                     ? !cut.contains(inode) && row.named.value_or(Chance(draw, kMillion / 4 * 3))
                     : !IsBeyondEnd(inode, *row.change) && KeepsSector(row, draw));
      }
      if (!keeps && row.appends() && cut.insert(inode).second) sizes_[inode] = row.size;
      if (!keeps && row.change->kind == Does::kResize) elsewhere.insert(inode);
      row.fate = keeps ? Fate::kKept : Fate::kLost;
    }
  }
  bool IsBeyondEnd(std::uint64_t inode, const Change& write) const {
    const auto size = sizes_.find(inode);
    return size != sizes_.end() && EndOf(write) > size->second;
  }

  // A mode or a time is durable once its inode is synced.
  void LoseAttributes() {
    std::set<std::string> synced;  // by PrefixOf(), which files have too
    for (std::size_t i = rows_.size(); i-- > committed_;) {
      const Change& change = *rows_[i].change;
      if (i < crash_.done && change.kind == Does::kSyncAll) return;
      if (i < crash_.done && change.kind == Does::kSyncFile) synced.insert(PrefixOf(change.inode));
      if (i < crash_.done && change.kind == Does::kSyncFolder)
        synced.insert(change.path.view().empty() ? "" : std::string(change.path.view()) + "/");
      if ((change.kind != Does::kMode && change.kind != Does::kTimes) ||
          synced.contains(PrefixOf(change.inode)))
        continue;
      const bool keeps = crash_.loss == DiskLoss::kNothing ||
                         (!ext4_ && tears() && (Draw(~crash_.key, i) & 1) != 0);
      rows_[i].fate = keeps ? Fate::kKept : Fate::kLost;
    }
  }

  // Only what the write added to the file can be garbage: the other bytes have their old values.
  void Fill(const Row& row, Content& content) const {
    const Change& write = *row.change;
    if (content.size() + Content::kBlockSize < write.offset)
      content.Resize(write.offset, /*reserves=*/false);
    if (content.size() < EndOf(write)) content.Resize(EndOf(write), /*reserves=*/true);
    if (row.fate != Fate::kGarbage) return;
    if (row.appends()) stampede::internal::NoteSymptom(stampede::internal::FaultHit::kGarbage);
    for (std::uint64_t at = std::max(row.size, write.offset); at < EndOf(write); ++at)
      content.Write(at, std::string(1, static_cast<char>(Draw(crash_.key, ~at))));
  }

  // Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018,
  // section 2.1.
  void Damage(Image& image, std::vector<std::string>& lines) const {
    std::vector<std::pair<std::uint64_t, std::uint64_t>> sectors;  // inode and offset
    for (const auto& [name, inode] : image.inodes) {
      if (image.NameOf(inode) != name) continue;
      for (const auto& [begin, bytes] : image.contents[inode].extents()) {
        for (auto at = begin - begin % kSectorSize; at < begin + bytes.size(); at += kSectorSize)
          sectors.emplace_back(inode, at);
      }
    }
    if (sectors.empty()) return;
    stampede::internal::NoteSymptom(stampede::internal::FaultHit::kRot);
    const std::size_t struck = Below(Draw(crash_.key, 1), sectors.size());
    const auto [inode, at] = sectors[struck];
    Content& content = image.contents[inode];
    const std::uint64_t size = std::min(kSectorSize, content.size() - at);
    if (crash_.loss == DiskLoss::kRotten || sectors.size() == 1) {
      const std::uint64_t bit = Below(Draw(crash_.key, 2), 8 * size);
      const auto flipped = static_cast<char>(content.Read(at + bit / 8, 1)[0] ^ (1 << bit % 8));
      content.Write(at + bit / 8, {&flipped, 1});
      lines.push_back("the crash flipped a bit in byte " + std::to_string(at + bit / 8) + " of " +
                      image.Show(inode));
      return;
    }
    const auto [source, from] =
        sectors[(struck + 1 + Below(Draw(crash_.key, 2), sectors.size() - 1)) % sectors.size()];
    std::string sector = image.contents[source].Read(from, size);
    sector.resize(size);
    content.Write(at, sector);
    lines.push_back("the crash put the sector at " + std::to_string(from) + " of " +
                    image.Show(source) + " at " + std::to_string(at) + " of " + image.Show(inode));
  }

  std::string Tell(const Row& row, std::string what) const {
    if (row.dropped) what += ", whose sync had failed";
    if (row.fate == Fate::kCached) return kCachedPrefix + what;
    if (row.fate == Fate::kKept) return kKeptPrefix + what;
    const bool shows = row.fate != Fate::kLost && row.appends();
    return "the crash lost the " + what +
           (!shows                     ? ""
            : row.fate == Fate::kZeros ? ": zeros are there"
                                       : ": garbage is there");
  }

  const Crash& crash_;
  const bool ext4_;
  std::vector<Row> rows_;
  std::size_t committed_ = 0;  // the rows that the journal of ext4 holds
  std::set<std::pair<std::uint64_t, std::uint64_t>> stale_;  // inode and sector
  std::map<std::uint64_t, std::uint64_t> sizes_;             // of files that have lost an append
};

}  // namespace

Journal AfterCrash(const Crash& crash) {
  std::vector<std::string> damage;
  return Crasher(crash).Left(damage);
}

bool TellsOfLoss(std::string_view line) {
  return !line.starts_with(kCachedPrefix) && !line.starts_with(kKeptPrefix) &&
         !line.starts_with(kOmittedPrefix);
}

std::vector<std::string> TellCrash(const Crash& crash) {
  const Crasher crasher(crash);
  std::vector<std::string> lines = crasher.Lines();
  constexpr std::size_t kMost = 24;
  if (lines.size() > kMost) {
    const std::size_t left_out = lines.size() - kMost + 1;
    lines.erase(lines.begin() + kMost / 2,
                lines.begin() + static_cast<std::ptrdiff_t>(kMost / 2 + left_out - 1));
    lines[kMost / 2] =
        kOmittedPrefix + std::to_string(left_out) + " more changes that were not durable";
  }
  crasher.Left(lines);
  return lines;
}

}  // namespace stampede::hosted::internal
