// The layout of a cluster: the roles of its replicas, and the groups that they form.
//
//   static constexpr stampede::LayoutRole kLayout[] = {
//       {.name = "master"},                                  // r0
//       {.name = "shard", .groups = 2, .size = {3, 5}}};     // shard0.r0, ..., shard1.r0, ...
//
// Replicas are numbered group by group. docs/groups-and-parts.md says what works by group.
#ifndef STAMPEDE_CORE_GROUPS_LAYOUT_H_
#define STAMPEDE_CORE_GROUPS_LAYOUT_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "stampede/core/process/check.h"
#include "stampede/core/values/node_id.h"

namespace stampede {

inline constexpr std::size_t kMostGroups = 16;

// One size, or the least and the most.
struct GroupSizeRange {
  // NOLINTNEXTLINE(google-explicit-constructor)
  constexpr GroupSizeRange(int size) : least(size), most(size) {}
  constexpr GroupSizeRange(int from, int to) : least(from), most(to) {}
  int least;
  int most;
};

// Whether a role is an object store (core/calls/object_store.h), and what it promises.
enum class StoreKind : std::uint8_t {
  kNone,
  kConsistent,  // only the last page of a list is short, and writes never conflict
  kStaleLists,  // the same, but lists may be stale
  kS3,          // any page may be short or empty, and concurrent conditional writes may conflict
  kS3WithStaleLists,
};

// The groups of rows with the same name are numbered together, so that they can differ.
struct LayoutRole {
  static constexpr int kAnyMinority = -1;

  std::string_view name;  // lower-case letters, digits and _
  int groups = 1;
  GroupSizeRange size = 1;     // of each group; a hunt draws them
  int crashes = kAnyMinority;  // how many of each group may crash permanently
  bool restarts = true;        // any may crash and restart with its disk
  bool wipes = false;          // or with an empty disk
  std::string_view zone = {};  // the groups of a zone are cut off, or restart, together
  StoreKind store = StoreKind::kNone;
};

// The size of each group of a run. All zero: `replicas` are spread evenly.
using GroupSizes = std::array<std::uint8_t, kMostGroups>;

// One group of a run.
struct ReplicaGroup {
  const LayoutRole* role = nullptr;
  std::uint8_t number = 0;  // among all groups
  std::uint8_t index = 0;   // among those of its role: 1 for shard1
  std::uint16_t first = 0;  // the index of its first replica
  std::uint16_t size = 0;
  bool is_only = true;  // of its role
  std::span<const LayoutRole> all_roles = {};

  // A step that asks for a role that the layout does not have ends its process.
  bool Is(std::string_view role_name) const;
  // Whether this is the name of the group or of its role.
  bool IsCalled(std::string_view name) const { return role->name == name || this->name() == name; }
  std::string name() const;
  ReplicaSet members() const {
    return ReplicaSet::First(std::size_t{first} + size) - ReplicaSet::First(first);
  }
  bool Contains(NodeId id) const {
    return !id.is_client() && id.index() >= first && id.index() < first + size;
  }
  // Its replica number `place`, and the place of one of its replicas.
  NodeId replica(std::size_t place) const {
    STAMPEDE_CHECK(place < size, "a group has the replica that a step asks for");
    return NodeId::Replica(static_cast<std::uint16_t>(first + place));
  }
  std::uint16_t PlaceOf(NodeId id) const { return static_cast<std::uint16_t>(id.index() - first); }
  int majority() const { return size / 2 + 1; }
  // Members by their places, as r0, r1, ..., and back.
  ReplicaSet Inward(ReplicaSet set) const {
    return ReplicaSet::OfBits((set & members()).bits() >> first);
  }
  ReplicaSet Outward(ReplicaSet places) const {
    return ReplicaSet::OfBits(places.bits() << first) & members();
  }
};

// The groups of a run. Without roles, all replicas are one group.
class ClusterLayout {
 public:
  ClusterLayout() : ClusterLayout({}, {}, 0) {}
  ClusterLayout(std::span<const LayoutRole> roles, const GroupSizes& sizes, std::uint16_t replicas)
      : ClusterLayout(Unsized(roles).Sized(sizes, replicas)) {}

  // The same in two halves, of which a compiler does the first: steps ask for their layout often.
  static constexpr ClusterLayout Unsized(std::span<const LayoutRole> roles) {
    return ClusterLayout(roles);
  }
  ClusterLayout Sized(const GroupSizes& sizes, std::uint16_t replicas) const;

  bool is_declared() const { return !roles_.empty(); }
  std::size_t size() const { return count_; }  // of groups
  std::uint16_t replicas() const { return first_[count_]; }
  GroupSizes sizes() const;
  // Returns an error unless the sizes are within their ranges, and add up to `replicas`.
  absl::Status Validate(std::uint16_t replicas) const;

  ReplicaGroup operator[](std::size_t number) const;
  // REQUIRES: it is a replica of the run.
  ReplicaGroup GroupOf(NodeId replica) const;
  // Group number `index` of a role. A step that asks for one that is not there ends its process.
  ReplicaGroup Group(std::string_view role, std::size_t index = 0) const;
  std::size_t CountGroups(std::string_view role) const;
  // The replicas of a role, a group or a zone; none if there is no such name.
  ReplicaSet MembersOf(std::string_view name) const;

  class Iterator {
   public:
    Iterator(const ClusterLayout& layout, std::size_t number) : layout_(&layout), number_(number) {}
    ReplicaGroup operator*() const { return (*layout_)[number_]; }
    void operator++() { ++number_; }
    friend bool operator==(const Iterator&, const Iterator&) = default;

   private:
    const ClusterLayout* layout_;
    std::size_t number_;
  };
  Iterator begin() const { return {*this, 0}; }
  Iterator end() const { return {*this, count_}; }

  // "master", "shard1.r0" or "c0". Parse() also takes "r4".
  std::string NameOf(NodeId node) const;
  std::optional<NodeId> Parse(std::string_view name) const;
  // "master, shard0 of 3, shard1 of 5"
  std::string ToString() const;
  // Names the replicas in a line for people: "r4" becomes "shard1.r0". Quoted strings stay.
  std::string WithNames(std::string_view text) const;
  // The reverse, for what people write. A single word after a comparison or "is" stays.
  std::string WithNumbers(std::string_view text) const;

 private:
  struct Entry {
    std::uint8_t row = 0;
    std::uint8_t index = 0;
    bool is_only = true;
  };

  constexpr explicit ClusterLayout(std::span<const LayoutRole> roles) : roles_(roles) {
    for (std::size_t row = 0; row < roles.size(); ++row) {
      int before = 0;
      int all = 0;
      for (std::size_t other = 0; other < roles.size(); ++other) {
        if (roles[other].name != roles[row].name) continue;
        all += roles[other].groups;
        before += other < row ? roles[other].groups : 0;
      }
      for (int i = 0; i < roles[row].groups && count_ < kMostGroups; ++i) {
        entries_[count_++] = {static_cast<std::uint8_t>(row), static_cast<std::uint8_t>(before + i),
                              all == 1};
      }
    }
  }

  std::span<const LayoutRole> roles_;
  std::size_t count_ = 0;
  std::array<Entry, kMostGroups> entries_{};
  std::array<std::uint16_t, kMostGroups + 1> first_{};
};

// "master, shard0 of 3..5, shard1 of 3..5"
std::string ShowRoles(std::span<const LayoutRole> roles);

// Sets the size of a group, or of each group of a role, in `sizes`.
absl::Status SetGroupSize(std::span<const LayoutRole> roles, std::string_view name,
                          std::uint64_t size, GroupSizes& sizes);

// Draws the sizes that are 0 in `fixed`: so that they come as near to `total` as they can, or any.
GroupSizes DrawGroupSizes(std::uint64_t key, std::span<const LayoutRole> roles, GroupSizes fixed,
                          std::optional<std::uint16_t> total);

namespace internal {

// Replaces each "r2" and "c0" outside of quotes.
std::string RenameNodesIn(std::string_view text, absl::FunctionRef<NodeId(NodeId)> rename);

constexpr bool IsNameOfRole(std::string_view name) {
  if (name.empty() || name[0] < 'a' || name[0] > 'z') return false;
  if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != name.npos) return false;
  const bool is_node =
      (name[0] == 'r' || name[0] == 'c') && name.find_first_not_of("0123456789", 1) == name.npos;
  for (const std::string_view word : {"all", "any", "no", "not", "and", "or", "is", "ever"}) {
    if (name == word) return false;
  }
  return !is_node;
}

constexpr bool AreValidRoles(std::span<const LayoutRole> roles) {
  int groups = 0;
  int replicas = 0;
  for (const LayoutRole& role : roles) {
    if (!IsNameOfRole(role.name) || (!role.zone.empty() && !IsNameOfRole(role.zone)) ||
        role.groups < 1 || role.size.least < 1 || role.size.most < role.size.least ||
        role.crashes < LayoutRole::kAnyMinority) {
      return false;
    }
    groups += role.groups;
    replicas += role.groups * role.size.most;
  }
  return groups >= 1 && groups <= static_cast<int>(kMostGroups) && replicas <= 64;
}

}  // namespace internal

template <class P>
inline constexpr bool kHasLayout = requires {
  std::span<const LayoutRole>(P::kLayout);
};

template <class P>
constexpr std::span<const LayoutRole> RolesOf() {
  if constexpr (kHasLayout<P>) {
    return P::kLayout;
  } else {
    return {};
  }
}

constexpr bool HasObjectStore(std::span<const LayoutRole> roles) {
  for (const LayoutRole& role : roles) {
    if (role.store != StoreKind::kNone) return true;
  }
  return false;
}
template <class P>
inline constexpr bool kHasObjectStore = HasObjectStore(RolesOf<P>());

namespace internal {
template <class P>
inline constexpr ClusterLayout kUnsizedLayout = ClusterLayout::Unsized(RolesOf<P>());
}  // namespace internal

}  // namespace stampede

#endif  // STAMPEDE_CORE_GROUPS_LAYOUT_H_
