#include "stampede/hunt/runs/hunt_job.h"

#include <algorithm>
#include <cstring>
#include <iterator>
#include <string>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "stampede/core/process/check.h"
#include "stampede/sim/caveat_kind.h"

namespace stampede::internal {
namespace {

using Clock = std::chrono::steady_clock;

// Calls `f` for each counter in `totals`. The protocol fixes the number of counters.
template <class Totals, class F>
void ForEachNumber(Totals& totals, const F& f) {
  f(totals.runs);
  f(totals.events);
  f(totals.fewest_events);
  f(totals.undecided);
  f(totals.undecided_seed);
  f(totals.halted);
  f(totals.brief);
  f(totals.fingerprint);
  WithFields(totals.answers, [&f](auto&... count) { (f(count), ...); });
  auto& [has_load, operations, seed, messages, requests, answers, stable] = totals.performance;
  for (auto* number : {&has_load, &operations, &seed, &messages, &requests}) f(*number);
  for (auto* spans : {&answers, &stable})
    WithFields(*spans, [&f](auto&... number) { (f(number), ...); });
  const auto tally = [&f](auto& counted) {
    f(counted.times);
    f(counted.runs);
  };
  for (auto& fault : totals.faults) tally(fault);
  tally(totals.cuts);
  for (auto& measure : totals.measures) {
    f(measure.greatest);
    f(measure.least);
  }
  for (auto* list : {&totals.marks, &totals.received, &totals.transitions, &totals.struck,
                     &totals.by_role, &totals.crash_points, &totals.timers}) {
    for (auto& counted : *list) tally(counted);
  }
  for (auto& check : totals.checks) {
    tally(check.tally);
    f(check.runs_on);
  }
}

// A job does this after each run, so JSON would be too slow. No subject holds a zero byte.
std::string EncodeNotes(const RunNotes& notes) {
  const std::string end(1, '\0');
  std::string text;
  for (const RunNote& note : notes.all)
    absl::StrAppend(&text, note.kind, end, note.subject, end, note.due, end, note.met, end,
                    note.run_seed, end);
  return text;
}

RunNotes DecodeNotes(const std::string& text) {
  const std::vector<std::string> words = absl::StrSplit(text, '\0');
  RunNotes notes;
  for (std::size_t i = 0; i + 5 < words.size(); i += 5)
    notes.all.push_back({words[i], words[i + 1], std::stoull(words[i + 2]),
                         std::stoull(words[i + 3]), std::stoull(words[i + 4])});
  return notes;
}

}  // namespace

RunDealer::RunDealer(const HuntPlan& plan, std::atomic<std::uint64_t>& dealt)
    : jobs_(plan.jobs), dealt_(dealt), ranges_(plan.ToMake().ranges()) {
  std::uint64_t runs = 0;
  for (const RunRange& range : ranges_) ends_.push_back(runs += range.size());
}

RunRange RunDealer::Deal(std::uint64_t most) {
  const std::uint64_t all = ends_.empty() ? 0 : ends_.back();
  std::uint64_t dealt = dealt_.load(std::memory_order_relaxed);
  while (dealt < all) {
    const auto range = static_cast<std::size_t>(
        std::upper_bound(ends_.begin(), ends_.end(), dealt) - ends_.begin());
    const std::uint64_t left = ends_[range] - dealt;  // in the range
    const std::uint64_t share = (all - dealt) / (2 * jobs_) + 1;
    const std::uint64_t size = std::min({most, left, share});
    if (!dealt_.compare_exchange_weak(dealt, dealt + size, std::memory_order_relaxed)) continue;
    const std::uint64_t from = ranges_[range].to - left;
    return {from, from + size};
  }
  return {};
}

bool SharedPeer::ComesTo(const RunDigest& expected, std::uint64_t run_seed,
                         std::chrono::milliseconds limit) {
  const std::lock_guard lock(mutex_);
  if (peer_ == nullptr) return true;
  const auto digest = peer_->Repeat(run_seed, limit);
  repetitions_.unseen = peer_->unseen();
  if (digest.ok()) {
    ++repetitions_.second_process;
    return *digest == expected;
  }
  repetitions_.no_second_process = std::string(digest.status().message());
  peer_ = nullptr;
  return !absl::IsAborted(digest.status());
}

Repetitions SharedPeer::repetitions() {
  const std::lock_guard lock(mutex_);
  return repetitions_;
}

// Each store is a release. A reader that sees a new value also sees that the previous run has
// ended, and so knows that this copy is being overwritten.
void JobProgress::WriteTotals(const RunTotals& totals, Copy& copy) {
  constexpr auto kRelease = std::memory_order_release;
  std::size_t i = 0;
  ForEachNumber(totals,
                [&](const std::uint64_t& number) { copy.totals[i++].store(number, kRelease); });
  copy.virtual_time.store(static_cast<std::uint64_t>(totals.virtual_time.microseconds()), kRelease);
  const std::string notes = EncodeNotes(totals.notes);
  const std::size_t size = std::min(notes.size(), 8 * kMaxNoteWords);
  for (std::size_t at = 0; at < size; at += 8) {
    std::uint64_t word = 0;
    std::memcpy(&word, &notes[at], std::min<std::size_t>(8, size - at));
    copy.notes[at / 8].store(word, kRelease);
  }
  copy.note_bytes.store(size, kRelease);
}

void JobProgress::Clear(const RunTotals& none) {
  std::size_t numbers = 0;
  ForEachNumber(none, [&](const std::uint64_t&) { ++numbers; });
  STAMPEDE_CHECK(numbers <= kMostNumbers, "there is room for the totals of a protocol");
  for (Number* number : {&same_process, &second_process, &second_opinions, &repeating_time, &begun_,
                         &ended_, &spans_, &spans_read_}) {
    *number = 0;
  }
  for (Copy& copy : copies_) {
    copy.spans = 0;
    copy.next = 0;
    WriteTotals(none, copy);
  }
}

void JobProgress::TakeSpan(const RunRange& span) {
  const std::uint64_t spans = spans_.load(std::memory_order_relaxed);
  while (spans - spans_read_.load() >= kSpans) {
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  Span& place = latest_[spans % kSpans];
  place.from.store(span.from, std::memory_order_relaxed);
  place.to.store(span.to, std::memory_order_relaxed);
  spans_.store(spans + 1);
}

void JobProgress::BeginRun(std::uint64_t run) {
  run_.store(run, std::memory_order_relaxed);
  begun_.store(begun_.load(std::memory_order_relaxed) + 1, std::memory_order_release);
}

void JobProgress::EndRun(std::uint64_t run, const RunTotals& totals) {
  const std::uint64_t ended = ended_.load(std::memory_order_relaxed) + 1;
  Copy& copy = copies_[ended % copies_.size()];
  copy.spans.store(spans_.load(std::memory_order_relaxed), std::memory_order_release);
  copy.next.store(run + 1, std::memory_order_release);
  WriteTotals(totals, copy);
  ended_.store(ended, std::memory_order_release);
}

std::vector<std::uint64_t> JobProgress::LatestRuns(std::size_t most) const {
  std::vector<std::uint64_t> runs;
  const std::uint64_t spans = spans_.load();
  const std::uint64_t kept = std::min<std::uint64_t>(spans, kSpans);
  for (std::uint64_t i = 0; i < kept && runs.size() < most; ++i) {
    const Span& span = latest_[(spans - 1 - i) % kSpans];
    const std::uint64_t from = span.from.load();
    // In the latest span, only the runs up to run() were begun.
    std::uint64_t to = i == 0 ? run() + 1 : span.to.load();
    while (to > from && runs.size() < most) runs.push_back(--to);
  }
  std::reverse(runs.begin(), runs.end());
  return runs;
}

JobWatch::JobWatch(JobProgress& job, const RunTotals& none)
    : job_(&job), none_(none), totals_(none) {
  job.Clear(none);
}

void JobWatch::Read(RunRanges& made) {
  // Each load is an acquire, so that the second load of `ended_` cannot move before it.
  constexpr auto kAcquire = std::memory_order_acquire;
  RunTotals totals = none_;
  std::string notes;
  std::uint64_t spans = 0;
  std::uint64_t next = 0;
  std::uint64_t ended = job_->ended_.load(kAcquire);
  while (true) {
    const JobProgress::Copy& copy = job_->copies_[ended % job_->copies_.size()];
    std::size_t i = 0;
    ForEachNumber(totals, [&](std::uint64_t& number) { number = copy.totals[i++].load(kAcquire); });
    totals.virtual_time = Duration(static_cast<std::int64_t>(copy.virtual_time.load(kAcquire)));
    notes.resize(copy.note_bytes.load(kAcquire));
    for (std::size_t at = 0; at < notes.size(); at += 8) {
      const std::uint64_t word = copy.notes[at / 8].load(kAcquire);
      std::memcpy(&notes[at], &word, std::min<std::size_t>(8, notes.size() - at));
    }
    spans = copy.spans.load(kAcquire);
    next = copy.next.load(kAcquire);
    const std::uint64_t now = job_->ended_.load(kAcquire);
    if (now == ended) break;
    ended = now;
  }
  if (ended == 0) return;
  totals_ = std::move(totals);
  totals_.notes = DecodeNotes(notes);
  for (std::uint64_t i = job_->spans_read_.load(); i + 1 < spans; ++i) {
    const JobProgress::Span& span = job_->latest_[i % JobProgress::kSpans];
    made.Add({span.from.load(), span.to.load()});
  }
  job_->spans_read_ = spans - 1;
  current_ = {job_->latest_[(spans - 1) % JobProgress::kSpans].from.load(), next};
}

void JobWatch::AddTo(RunTotals& totals, RunRanges& made, Repetitions& repetitions) const {
  totals.Add(totals_);
  made.Add(current_);
  repetitions.same_process += job_->same_process;
  repetitions.second_process += job_->second_process;
  repetitions.second_opinions += job_->second_opinions;
  repetitions.time += std::chrono::nanoseconds(job_->repeating_time);
}

RunRange JobWatch::Left() const {
  const std::uint64_t spans = job_->spans_.load();
  if (spans == 0) return {};
  const JobProgress::Span& last = job_->latest_[(spans - 1) % JobProgress::kSpans];
  RunRange left = {last.from.load(), last.to.load()};
  if (current_.from == left.from && !current_.empty()) left.from = current_.to;
  if (job_->in_run()) left.from = job_->run() + 1;
  return left;
}

bool HuntJob::IsToStop() const {
  return shared_.stop.load(std::memory_order_relaxed) ||
         shared_.found.load(std::memory_order_relaxed) >= plan_.most_findings ||
         worker_.totals().events >= plan_.most_events ||
         (deadline_.has_value() && Clock::now() >= *deadline_);
}

void HuntJob::Work(RunRange span, std::optional<Clock::time_point> deadline) {
  deadline_ = deadline;
  // Aim for spans of 4 to 20 ms: long compared with dealing, and short compared with a hunt.
  constexpr std::chrono::milliseconds kShort{4};
  constexpr std::chrono::milliseconds kLong{20};
  constexpr std::uint64_t kMost = std::uint64_t{1} << 16;
  std::uint64_t size = 1;
  if (span.empty() && !IsToStop()) span = dealer_.Deal(size);
  while (!span.empty()) {
    const auto start = Clock::now();
    progress_.TakeSpan(span);
    if (!MakeSpan(span)) break;
    const auto took = Clock::now() - start;
    if (took < kShort) size = std::min(2 * size, kMost);
    if (took > kLong) size = std::max<std::uint64_t>(1, size / 2);
    if (IsToStop()) break;
    span = dealer_.Deal(size);
  }
  if (shared_.stop.load(std::memory_order_relaxed)) return;
  if (to_repeat_.has_value() && !IsOver(to_repeat_->run)) Repeat(*to_repeat_);
}

bool HuntJob::MakeSpan(const RunRange& span) {
  for (std::uint64_t run = span.from; run < span.to; ++run) {
    if (IsToStop() || IsOver(run)) return false;
    MakeRun(run);
  }
  return true;
}

void HuntJob::MakeRun(std::uint64_t run) {
  progress_.BeginRun(run);
  listener_.OnRun();
  std::optional<Made> made;
  RunOutcome outcome;
  if (IsRepeated(plan_, run)) [[unlikely]] {
    const auto start = Clock::now();
    outcome = worker_.Run(plan_.SeedOf(run));
    // A storm takes as long as a thousand runs, and its report repeats it anyway.
    const bool is_storm = outcome.violation && outcome.violation->invariant == kStormName;
    if (!outcome.notes.Has(CaveatKind::kGuessedSpin) && !is_storm)
      made = Made{run, outcome.seed, DigestOf(outcome, worker_), Clock::now() - start};
  } else {
    outcome = worker_.Run(plan_.SeedOf(run));
  }
  if (outcome.violation.has_value() && plan_.repeat_every > 0) Consult(run, outcome, worker_);
  if (outcome.violation.has_value() && plan_.is_old && plan_.is_old(outcome)) {
    listener_.OnOldFailure({run, std::move(outcome)});
  } else if (outcome.violation.has_value()) {
    listener_.OnFinding({run, std::move(outcome)});
    shared_.Found(run);
  }
  progress_.EndRun(run, worker_.totals());
  if (to_repeat_.has_value()) Repeat(*to_repeat_);
  to_repeat_ = made;
}

void Keep(const HuntPlan& plan, Finding finding, HuntResult& result) {
  if (plan.on_finding) plan.on_finding(finding);
  result.findings.push_back(std::move(finding));
}

void Keep(const HuntPlan& plan, const Nondeterminism& found, HuntResult& result) {
  if (plan.on_nondeterminism) plan.on_nondeterminism(found);
  result.nondeterministic.push_back(found);
}

void Settle(const HuntPlan& plan, std::uint64_t last, HuntResult& result) {
  const auto by_run = [](const auto& a, const auto& b) { return a.run < b.run; };
  std::sort(result.findings.begin(), result.findings.end(), by_run);
  std::sort(result.nondeterministic.begin(), result.nondeterministic.end(), by_run);
  if (plan.keep_going) return;
  const auto beyond = std::find_if(result.findings.begin(), result.findings.end(),
                                   [last](const Finding& finding) { return finding.run > last; });
  std::move(beyond, result.findings.end(), std::back_inserter(result.extra));
  result.findings.erase(beyond, result.findings.end());
  std::erase_if(result.nondeterministic,
                [last](const Nondeterminism& found) { return found.run > last; });
}

}  // namespace stampede::internal
