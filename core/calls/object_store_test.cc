#include "stampede/core/calls/object_store.h"

#include <algorithm>
#include <gtest/gtest.h>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "stampede/core/calls/test_caller.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/values/field_type.h"

namespace stampede {
namespace {

using Bucket = TestCaller::Store;
static_assert(FieldType<Bucket::Server> && FieldType<TestCaller::Message>);

// The model has no order and no hashes: a list of what exists, and versions by their content.
class BucketModel {
 public:
  using Listing = std::vector<std::pair<std::string, int>>;

  std::optional<int> Get(const std::string& key) const {
    for (const auto& [name, value] : objects_) {
      if (name == key) return value;
    }
    return std::nullopt;
  }
  void Delete(const std::string& key) {
    std::erase_if(objects_, [&](const auto& object) { return object.first == key; });
  }
  StoreStatus Put(const std::string& key, int value, bool if_absent, std::optional<int> if_holds) {
    if (if_holds.has_value() && !Get(key).has_value()) return StoreStatus::kNotFound;
    if (if_holds.has_value() && Get(key) != if_holds) return StoreStatus::kPreconditionFailed;
    if (if_absent && Get(key).has_value()) return StoreStatus::kPreconditionFailed;
    Delete(key);
    objects_.emplace_back(key, value);
    return StoreStatus::kOk;
  }
  std::vector<std::string> List(const std::string& prefix, const std::string& after) const {
    std::vector<std::string> keys;
    for (const auto& [name, value] : objects_) {
      if (name.rfind(prefix, 0) == 0 && name > after) keys.push_back(name);
    }
    std::ranges::sort(keys);
    return keys;
  }

 private:
  Listing objects_;
};

class ObjectStoreTest : public testing::Test {
 protected:
  template <class Request>
  Bucket::StoreReply Ask(Request request, StoreFaults faults = {}) {
    Context<TestCaller> context(cluster_, TestCaller::kStore);
    context.store_faults = faults;
    request.call = {1, ++calls_, 1};
    Effects<TestCaller> out;
    server_.Serve(context, TestCaller::kCaller, request, out);
    EXPECT_EQ(out.failed_claim(), "");
    EXPECT_EQ(out.items().size(), 1u);
    auto reply = std::get<Bucket::StoreReply>(out.message(out.items()[0]));
    EXPECT_EQ(reply.call, request.call);
    return reply;
  }
  ETag TagOf(int value) {
    const ETag tag = Ask(Bucket::PutObject{"~", value}).etag.value_or(ETag());
    Ask(Bucket::DeleteObject{"~"});
    return tag;
  }
  std::vector<std::string> ListAll(const std::string& prefix, std::string after,
                                   StoreFaults faults) {
    std::vector<std::string> keys;
    for (bool has_more = true; has_more;) {
      const Bucket::StoreReply page = Ask(Bucket::ListObjects{prefix, after}, faults);
      EXPECT_TRUE(page.truncated ? page.keys.size() == 3 : page.keys.size() <= 3);
      EXPECT_TRUE(!page.keys.empty() || keys.empty()) << "the last page promised more";
      keys.insert(keys.end(), page.keys.begin(), page.keys.end());
      has_more = page.truncated && !page.keys.empty();
      if (has_more) after = page.keys.back();
    }
    return keys;
  }

  const Cluster<TestCaller> cluster_ = {.config = {}, .replicas = 2};
  Bucket::Server server_;
  std::uint32_t calls_ = 0;
};

TEST_F(ObjectStoreTest, AgreesWithAModelOnGeneratedCalls) {
  const std::vector<ETag> tags = {TagOf(0), TagOf(1), TagOf(2)};
  BucketModel model;
  std::set<StoreStatus> seen;
  std::size_t longest_list = 0;
  std::uint64_t draws = 0;
  const auto below = [&](std::uint64_t limit) { return Below(Draw(136, ++draws), limit); };
  const auto text = [&](std::uint64_t letters) {
    std::string word;
    while (word.size() < letters) word += "a/\xc3"[below(3)];
    return word;
  };
  for (int call = 0; call < 20'000; ++call) {
    const std::string key = text(1 + below(3));
    StoreFaults faults = {below(12) == 0, below(12) == 0, below(12) == 0};
    faults.conflicts = below(12) == 0;
    BucketModel after = model;
    StoreStatus expected = StoreStatus::kOk;
    Bucket::StoreReply reply;
    if (const std::uint64_t verb = below(6); verb == 0) {
      reply = Ask(Bucket::GetObject{key}, faults);
      if (!model.Get(key).has_value()) expected = StoreStatus::kNotFound;
      const std::optional<int> value = reply.ok() ? model.Get(key) : std::nullopt;
      ASSERT_EQ(reply.value, value);
      ASSERT_TRUE(!value.has_value() || reply.etag == tags[static_cast<std::size_t>(*value)]);
    } else if (verb == 1) {
      reply = Ask(Bucket::DeleteObject{key}, faults);
      after.Delete(key);
    } else if (verb == 2) {
      const std::string prefix = text(below(3));
      const std::string start = text(below(3));
      ASSERT_EQ(ListAll(prefix, start, {}), model.List(prefix, start));
      longest_list = std::max(longest_list, model.List(prefix, start).size());
      continue;
    } else {
      Bucket::PutObject put{key, static_cast<int>(below(3)), verb == 3};
      std::optional<int> holds;
      if (verb == 4) put.if_match = tags[static_cast<std::size_t>(holds.emplace(below(3)))];
      reply = Ask(put, faults);
      const bool conflicts = faults.conflicts && verb != 5;
      expected =
          conflicts ? StoreStatus::kConflict : after.Put(key, put.value, put.if_absent, holds);
      faults.errors_after &= !conflicts;
    }
    if (faults.errors_before || faults.errors_after) expected = StoreStatus::kInternalError;
    if (faults.throttling) expected = StoreStatus::kSlowDown;
    if (!faults.throttling && !faults.errors_before) model = after;
    ASSERT_EQ(reply.status, expected) << "call " << call;
    seen.insert(expected);
  }
  EXPECT_EQ(seen.size(), EnumCount<StoreStatus>());
  EXPECT_GT(longest_list, 12u);
}

TEST_F(ObjectStoreTest, NextPageGetsEveryKeyOnceFromShortAndEmptyPages) {
  const std::vector<std::string> all = {"a", "b", "c", "d", "e", "f", "g", "h", "i", "j"};
  for (const std::string& key : all) Ask(Bucket::PutObject{key, 1});
  std::vector<std::string> keys;
  std::set<std::size_t> sizes;  // of truncated pages
  std::optional<Bucket::ListObjects> list = Bucket::ListObjects{};
  for (int number = 0; list.has_value(); ++number) {
    const Bucket::StoreReply page =
        Ask(*list, {.short_pages = true, .empty_pages = number % 2 == 1});
    keys.insert(keys.end(), page.keys.begin(), page.keys.end());
    if (page.truncated) sizes.insert(page.keys.size());
    EXPECT_NE(page.NextPage(*list), list) << "a client may check that its listing advances";
    list = page.NextPage(*list);
  }
  EXPECT_EQ(keys, all);
  EXPECT_EQ(sizes, (std::set<std::size_t>{0, 1, 2}));
}

TEST_F(ObjectStoreTest, AStaleListMissesWhatHasChangedSinceTheFaultBegan) {
  using Keys = std::vector<std::string>;
  const StoreFaults stale = {.stale_lists = true};
  Ask(Bucket::PutObject{"old", 1});
  Ask(Bucket::PutObject{"new", 2}, stale);
  Ask(Bucket::DeleteObject{"old"}, stale);
  EXPECT_EQ(ListAll("", "", stale), Keys{"old"});
  EXPECT_EQ(Ask(Bucket::GetObject{"new"}, stale).value, 2);
  EXPECT_EQ(ListAll("", "", {}), Keys{"new"});
}

}  // namespace
}  // namespace stampede
