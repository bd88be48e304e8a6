#include "stampede/core/wire/wire.h"

#include <cmath>
#include <deque>
#include <limits>
#include <map>
#include <set>
#include <vector>

#include "gtest/gtest.h"
#include "stampede/core/disk.h"
#include "stampede/core/text/json.h"
#include "stampede/core/values/readable.h"
#include "stampede/core/wire/frame.h"
#include "stampede/core/wire/schema.h"

namespace stampede {
namespace {

enum class Shade : std::uint8_t { kLight, kDark };
constexpr auto EnumNames(Shade) {
  return Names("light", "dark");
}
struct Blank {
  STAMPEDE_NO_FIELDS(Blank)
};
struct Branch {
  std::vector<Branch> twigs;
  STAMPEDE_FIELDS(Branch, twigs)
};
struct Parcel {
  Shade shade{};
  std::int16_t small = 0;
  std::optional<NodeId> owner;
  std::variant<std::monostate, std::string> label;
  std::vector<Blank> blanks;
  STAMPEDE_FIELDS(Parcel, shade, small, owner, label, blanks)
};
struct WithCache {
  int value = 0;
  int cache = 0;
  STAMPEDE_FIELDS(WithCache, value)
  STAMPEDE_LEFT_OUT(cache)
};
static_assert(internal::HasWireForm<Branch>() && !internal::HasWireForm<std::vector<WithCache>>());

template <class T>
bool ComesBack(const T& value) {
  T read{};
  return DecodeAll(Encoded(value), read) && Fingerprint(read) == Fingerprint(value);
}
template <class T>
bool IsReadAs(const std::string& bytes, const WireScene& scene = {}) {
  T read{};
  return DecodeAll(bytes, read, scene);
}

// The standard traits deny that Stamp has a default constructor: see internal::HasDefault.
struct Post {
  struct Stamp {
    int cents = 1;
    STAMPEDE_FIELDS(Stamp, cents)
  };
  struct Sheet {
    std::pair<Stamp, int> stamps;
  };
  struct Letter {
    std::optional<Stamp> front;
    std::variant<std::monostate, Stamp> back;
    STAMPEDE_FIELDS(Letter, front, back)
  };
};

TEST(Wire, ReadsANestedStructWithInitializersAsJsonDoes) {
  const Post::Letter letter{Post::Stamp{5}, Post::Stamp{7}};
  EXPECT_TRUE(ComesBack(letter));
  EXPECT_TRUE(internal::IsReadable<Post::Letter>());
  Post::Letter read;
  ASSERT_TRUE(FromJson(ToJson(letter), read).ok());
  EXPECT_EQ(read, letter);
}

TEST(Wire, HasTheBytesOfVersion1) {
  EXPECT_EQ(Encoded(Parcel{Shade::kDark, -65, NodeId::Client(2), "hi", {Blank()}}),
            std::string("\x01\x81\x01\x01\x05\x01\x02hi\x01\x00", 11));
}

TEST(Wire, KeepsExtremeValues) {
  using Limits = std::numeric_limits<std::int64_t>;
  EXPECT_TRUE(ComesBack(std::tuple(Limits::min(), Limits::max(), ~std::uint64_t{0}, '\xFF', true)));
  EXPECT_TRUE(ComesBack(std::tuple(-0.0, std::nan("7"), 1.5F, Seconds(-1), Payload("a b"))));
  EXPECT_TRUE(ComesBack(std::map<std::string, std::deque<bool>>{{"", {true}}, {"b", {}}}));
  EXPECT_TRUE(ComesBack(std::pair(ReplicaSet::First(64), std::vector<Blank>(1000))));
}

TEST(Wire, KeepsALogThatHasDroppedEntries) {
  DiskLog<int> log;
  for (int i = 0; i < 200; ++i) log.Append(i);
  log.DropFirst(190);
  EXPECT_LT(Encoded(log).size(), 40);
  DiskLog<int> read;
  ASSERT_TRUE(DecodeAll(Encoded(log), read));
  log.Append(7);
  read.Append(7);
  EXPECT_TRUE(read == log);
  EXPECT_EQ(read.At(191), 190);
}

TEST(Wire, RefusesEveryPrefixAndEveryExtension) {
  const std::string bytes = Encoded(Parcel{Shade::kDark, 300, NodeId(), "label", {Blank()}});
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(IsReadAs<Parcel>(bytes.substr(0, size))) << size;
  EXPECT_TRUE(IsReadAs<Parcel>(bytes));
  EXPECT_FALSE(IsReadAs<Parcel>(bytes + '\0'));
}

TEST(Wire, RefusesValuesOutOfRange) {
  EXPECT_FALSE(IsReadAs<Shade>("\x02"));
  EXPECT_FALSE(IsReadAs<bool>("\x02"));
  EXPECT_FALSE(IsReadAs<std::int8_t>(Encoded(128)));
  EXPECT_FALSE(IsReadAs<std::uint64_t>(std::string(9, '\xFF') + '\x02'));
  EXPECT_FALSE((IsReadAs<std::variant<Blank, int>>("\x02")));
  EXPECT_FALSE(IsReadAs<std::set<int>>(Encoded(std::vector{1, 1})));
  EXPECT_FALSE(IsReadAs<std::vector<Blank>>(Encoded(std::uint64_t{1} << 60)));
  const WireScene three{.replicas = 3, .clients = 1};
  EXPECT_TRUE(IsReadAs<NodeId>(Encoded(NodeId::Replica(2)), three));
  EXPECT_FALSE(IsReadAs<NodeId>(Encoded(NodeId::Replica(3)), three));
  EXPECT_FALSE(IsReadAs<NodeId>(Encoded(NodeId::Client(1)), three));
  EXPECT_FALSE(IsReadAs<ReplicaSet>(Encoded(ReplicaSet::First(4)), three));
}

TEST(Wire, RefusesNestingThatWouldOverflowTheStack) {
  EXPECT_TRUE(IsReadAs<Branch>(std::string(100, '\x01') + '\0'));
  EXPECT_FALSE(IsReadAs<Branch>(std::string(1'000'000, '\x01') + '\0'));
}

TEST(WireDeathTest, WritesNoEnumeratorThatItCannotRead) {
  EXPECT_DEATH(Encoded(static_cast<Shade>(2)), "EnumNames");
}

TEST(Wire, SchemaNamesEachStructOnce) {
  EXPECT_EQ((WireFormOf<std::pair<Parcel, Branch>>("Both")),
            "Both=tuple{Parcel, Branch} Parcel={shade enum{light, dark}, small i16, owner "
            "optional{node}, label variant{nothing, string}, blanks list{Blank}} Blank={} "
            "Branch={twigs list{Branch}}");
}

struct Grown {
  int added = 9;
  std::vector<Branch> twigs;
  Parcel later;
  STAMPEDE_FIELDS(Grown, added, twigs, later)
  STAMPEDE_SINCE(2, added)
  STAMPEDE_SINCE(3, later)
};

TEST(Wire, AnOlderVersionLacksLaterFieldsAndReadsThemAsDefaults) {
  Grown grown{1, {Branch()}, {}};
  grown.later.small = 2;
  EXPECT_EQ(Encoded(grown, 1), Encoded(Branch{grown.twigs}));
  Grown read = grown;
  ASSERT_TRUE(DecodeAll(Encoded(grown, 2), read, {.version = 2}));
  EXPECT_EQ(read, (Grown{1, {Branch()}, {}}));
  EXPECT_TRUE(ComesBack(grown));
  EXPECT_EQ(WireFormOf<Grown>("It", 2),
            "It=Grown Grown={added i32, twigs list{Branch}} Branch={twigs list{Branch}}");
}

TEST(Wire, AnAddedFieldIsInAFingerprintOnlyWhereItIsNotItsDefault) {
  EXPECT_EQ(Fingerprint(Grown{9, {Branch()}, {}}), Fingerprint(Branch{{Branch()}}));
  EXPECT_NE(Fingerprint(Grown{0, {Branch()}, {}}), Fingerprint(Branch{{Branch()}}));
}

TEST(Wire, FrameShowsEveryFlippedBit) {
  using Is = internal::Frame::Is;
  std::string bytes;
  internal::BeginFrame(bytes);
  internal::EndFrame(bytes += "some content", 0, 7);
  EXPECT_EQ(internal::ReadFrame(bytes, 7, 12).content, "some content");
  EXPECT_EQ(internal::ReadFrame(bytes, 7, 11).is, Is::kTooLong);
  EXPECT_EQ(internal::ReadFrame(bytes, 8, 12).is, Is::kDamaged);
  for (std::size_t bit = 0; bit < 8 * bytes.size(); ++bit) {
    std::string flipped = bytes;
    flipped[bit / 8] = static_cast<char>(flipped[bit / 8] ^ 1 << bit % 8);
    EXPECT_EQ(internal::ReadFrame(flipped, 7, 12).is, Is::kDamaged) << bit;
    EXPECT_EQ(internal::ReadFrame(bytes.substr(0, bit / 8), 7, 12).is, Is::kPartial);
  }
}

}  // namespace
}  // namespace stampede
