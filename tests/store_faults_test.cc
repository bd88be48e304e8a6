// Hunts find the usual mistakes in calls to an object store, and pass their fixes.
#include <algorithm>
#include <cstdint>
#include <fstream>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/calls/object_store.h"
#include "stampede/testing/gtest.h"

namespace stampede::store_faults_test {

using testing::HasSubstr;
using testing::Not;
using Store = ObjectStore<std::int64_t>;

// Each writer lists a journal, claims the next entry, reads it back, and saves its own cursor.
template <StoreKind kKind>
struct Journal {
  static constexpr Network kNetwork = Network::kOrdered;
  static constexpr LayoutRole kLayout[] = {{.name = "writer", .size = 2},
                                           ObjectStoreRole("store", kKind)};
  enum class Defect : std::uint8_t {
    kNone,
    kOverwritesCursor,
    kStopsAtShortPage,
    kStopsAtEmptyPage,
    kIgnoresConflict,
    kExpectsPromptStore
  };
  friend constexpr auto EnumNames(Defect) {
    return Names("none", "overwrites-cursor", "stops-at-short-page", "stops-at-empty-page",
                 "ignores-conflict", "expects-prompt-store");
  }
  enum class For : std::uint8_t { kList, kClaim, kCheck, kLoad, kSave };
  friend constexpr auto EnumNames(For) { return Names("list", "claim", "check", "load", "save"); }
  struct Tick {
    STAMPEDE_NO_FIELDS(Tick)
  };
  using Message = Store::MessagesWith<>;
  using Timer = std::variant<Tick, CallTimer>;
  struct Writer {
    std::int64_t listed = 0;  // entries
    std::int64_t saved = 0;   // in its cursor
    std::int64_t ticks = 0;
    Store::Calls<For> calls;
    STAMPEDE_FIELDS(Writer, listed, saved, ticks, calls)
  };
  using Replica = std::variant<Writer, Store::Server>;
  using Context = StepContext<Journal>;
  using Out = Effects<Journal>;
  using Done = typename Store::Calls<For>::Done;

  static Replica NewReplica(const stampede::Context<Journal>& context) {
    return context.group().Is("store") ? Replica(Store::Server()) : Replica(Writer());
  }
  static void OnMessage(const Context& context, Store::Server& self, NodeId from,
                        const StoreRequest auto& request, Out& out) {
    self.Serve(context, from, request, out);
  }
  static void OnStart(const Context&, Writer& self, const Boot<Journal>& boot, Out& out) {
    self.calls.Start(boot);
    out.SetTimer(Tick(), {});
  }
  static void OnTimer(const Context& context, Writer& self, const Tick&, Out& out) {
    out.SetTimer(Tick(), Milliseconds(20));
    if (context.config.defect == Defect::kExpectsPromptStore)
      out.Assert(self.ticks++ == self.saved, "a round ends before the next tick");
    if (!self.calls.empty()) return;
    self.listed = 0;
    Call(context, self, Store::ListObjects{"entry/"}, For::kList, out);
  }
  static void OnTimer(const Context&, Writer& self, const CallTimer& timer, Out& out) {
    self.calls.OnTimer(timer, out);
  }
  static void OnMessage(const Context& context, Writer& self, NodeId,
                        const Store::StoreReply& reply, Out& out) {
    const auto done = self.calls.OnReply(reply, out);
    if (done.has_value() && done->reply.has_value()) Continue(context, self, *done, reply, out);
  }

  static void Call(const Context& context, Writer& self, Store::Request request, For purpose,
                   Out& out) {
    self.calls.Send(context.group("store").replica(0), std::move(request), purpose, out);
  }
  static void Continue(const Context& context, Writer& self, const Done& done,
                       const Store::StoreReply& reply, Out& out) {
    const auto has = [&](Defect defect) { return context.config.defect == defect; };
    const auto entry = [&] { return "entry/" + std::to_string(1000 + self.listed); };
    const std::int64_t me = context.self.index();
    const std::string cursor = "cursor/" + std::to_string(me);
    if (done.purpose == For::kList) {
      self.listed += std::ssize(reply.keys);
      const auto next = reply.NextPage(std::get<Store::ListObjects>(done.request));
      const bool stops = reply.keys.empty()
                             ? has(Defect::kStopsAtEmptyPage)
                             : has(Defect::kStopsAtShortPage) && reply.keys.size() < 3;
      if (next.has_value() && !stops) return Call(context, self, *next, For::kList, out);
      out.Assert(self.listed >= self.saved, "a list has all entries");
      Call(context, self, Store::PutObject{entry(), me, true}, For::kClaim, out);
    } else if (done.purpose == For::kClaim) {
      const bool has_won = has(Defect::kIgnoresConflict)
                               ? reply.status != StoreStatus::kPreconditionFailed
                               : reply.ok();
      if (has_won) Call(context, self, Store::GetObject{entry()}, For::kCheck, out);
    } else if (done.purpose == For::kCheck) {
      out.Assert(reply.value == me, "a claimed entry is the writer's own");
      Call(context, self, Store::GetObject{cursor}, For::kLoad, out);
    } else if (done.purpose == For::kLoad) {
      out.Assert(reply.value.value_or(0) >= self.saved, "a cursor never goes back");
      Store::PutObject put{cursor, self.listed + 1, !reply.etag.has_value(), reply.etag};
      if (has(Defect::kOverwritesCursor)) put = {put.key, put.value};
      Call(context, self, put, For::kSave, out);
    } else if (reply.ok()) {
      self.saved = self.listed + 1;
    }
  }
};
using OnS3 = Journal<StoreKind::kS3>;
using OnConsistentStore = Journal<StoreKind::kConsistent>;

TEST(StoreFaults, EachDefectIsFoundAndShrunk) {
  for (const auto& [defect, cause] : {std::pair("overwrites-cursor", "a cursor never goes back"),
                                      std::pair("stops-at-short-page", "store-short-pages"),
                                      std::pair("stops-at-empty-page", "store-empty-pages"),
                                      std::pair("ignores-conflict", "store-conflicts")}) {
    const auto hunt = Hunt<OnS3>({.runs = 2'000, .choices = {.defect = defect}});
    ASSERT_TRUE(hunt.ok()) << hunt.status();
    EXPECT_EQ(hunt->exit_code, 1) << defect;
    EXPECT_THAT(ShowHunt(hunt), HasSubstr(cause));
  }
}

TEST(StoreFaults, TheFixedJournalMeetsThemAndPasses) {
  EXPECT_REACHES(OnS3, "store-short-pages,store-empty-pages,store-conflicts", {.runs = 200});
}

TEST(StoreFaults, ThoseOfS3AreOnByDefaultAndAFindingNamesTheLineThatStopsThem) {
  static_assert(ObjectStoreRole().store == StoreKind::kS3);
  for (const char* defect : {"stops-at-short-page", "stops-at-empty-page", "ignores-conflict"}) {
    EXPECT_THAT(ShowHunt(Hunt<OnS3>({.runs = 2'000, .choices = {.defect = defect}})),
                HasSubstr("StoreKind::kConsistent"));
    const auto hunt = Hunt<OnConsistentStore>({.runs = 50, .choices = {.defect = defect}});
    EXPECT_TRUE(hunt.ok() && hunt->survived()) << ShowHunt(hunt);
  }
}

testing::AssertionResult Plays(const std::string& keys, const std::string& steps) {
  const std::string path = testing::TempDir() + "store-faults.json";
  std::ofstream(path) << R"({"protocol": ")" << NewProtocolDriver<OnS3>()->name() << "\", " << keys
                      << R"(, "timers": "manual", "steps": [)" << steps << "]}";
  return internal::EndsAsExpected<OnS3>(path, __FILE__);
}

TEST(StoreFaults, OnlyAPutThatOverlapsAnotherConflicts) {
  const std::string keys = R"("version": 2, "defect": "ignores-conflict", "expect": )";
  const std::string first = R"({"store-conflicts": "store"}, {"fire": "Tick writer.r0"}, )";
  const std::string second = R"({"fire": "Tick writer.r1"}, {"run": "10ms"})";
  EXPECT_TRUE(Plays(keys + R"("pass")", first + R"({"run": "10ms"}, )" + second));
  EXPECT_TRUE(Plays(keys + R"({"violation": "a claimed entry is the writer's own"})",
                    R"({"hold": "PutObject#1 writer.r0->store"}, )" + first + second));
}

TEST(StoreFaults, ARetryOvertakesAHeldPutUnlessTheScenarioIsOlder) {
  const std::string steps = R"({"hold": "PutObject#2 writer.r0->store"},
      {"fire": "Tick writer.r0"}, {"run": "10ms"}, {"fire": "CallTimer writer.r0"}, {"run": "10ms"},
      {"fire": "Tick writer.r0"}, {"run": "10ms"}, {"release": "PutObject#2 writer.r0->store"},
      {"run": "10ms"}, {"fire": "Tick writer.r0"}, {"run": "10ms"})";
  const std::string keys = R"("defect": "overwrites-cursor", )";
  EXPECT_TRUE(
      Plays(keys + R"("version": 3, "expect": {"violation": "a cursor never goes back"})", steps));
  EXPECT_TRUE(Plays(keys + R"("version": 2, "expect": "pass")", steps));
}

// The timeline of a scenario, with each run of spaces and line breaks as one space.
std::string TimelineOf(const std::string& steps) {
  const std::string text =
      Plays(R"("version": 3, "defect": "expects-prompt-store", "expect": "pass")",
            steps + R"(, {"fire": "Tick writer.r0"})")
          .message();
  return absl::StrJoin(absl::StrSplit(text, absl::ByAnyChar(" \n"), absl::SkipEmpty()), " ");
}

TEST(StoreCalls, ShowTheirKeyAndOutcomeInTheRowThatSendsThem) {
  const std::string ticks = R"({"fire": "Tick writer.r0"}, {"run": "10ms"})";
  EXPECT_THAT(TimelineOf(R"({"drop": "PutObject#1 writer.r0->store"}, )" + ticks),
              HasSubstr(R"(PutObject "entry/1000" (store never gets it: dropped))"));
  EXPECT_THAT(TimelineOf(R"({"hold": "StoreReply#2 store->writer.r0"}, )" + ticks),
              HasSubstr(R"(PutObject "entry/1000" (ok, but no reply arrives))"));
  const std::string times_out = R"(, {"fire": "CallTimer writer.r0"}, {"run": "1ms"})";
  const std::string lost =
      R"({"drop": "ListObjects writer.r0->store", "which": "every"}, )" + ticks + times_out;
  EXPECT_THAT(TimelineOf(lost), Not(HasSubstr("abandoned")));
  EXPECT_THAT(TimelineOf(lost + times_out + times_out),
              HasSubstr(R"(CallTimer of ListObjects "entry/", abandoned)"));
}

}  // namespace stampede::store_faults_test
