#include "stampede/hunt/known_findings.h"

#include <algorithm>

namespace stampede {

absl::Status KnownFindings::Run(const ChildLimits& limits, const std::atomic<bool>& stop,
                                const std::function<void(const CorpusVerdict&)>& on_verdict) {
  if (setup_.corpus.empty()) return absl::OkStatus();
  const auto entries = ReadCorpus(setup_.corpus, std::string(setup_.protocol->name()));
  if (!entries.ok()) return entries.status();
  for (const CorpusEntry& entry : *entries) {
    if (entry.defect != setup_.defect || stop) continue;
    const CorpusVerdict verdict = RunEntry(setup_.corpus, entry, *setup_.protocol, limits);
    known_[entry.id] = entry;
    if (StillFails(verdict)) failing_.push_back(verdict);
    on_verdict(verdict);
  }
  return absl::OkStatus();
}

bool KnownFindings::Stop(HuntPlan& plan) const {
  if (failing_.empty() || plan.keep_going || setup_.allow_known) return false;
  plan.runs = 0;
  return true;
}

void KnownFindings::PutNewFirst(std::vector<FindingGroups::Group>& groups) const {
  for (FindingGroups::Group& group : groups) {
    for (const auto& [id, entry] : known_) {
      if (!Knows(group.id) && IsOfSameKind(entry, group.report)) group.id = id;
    }
  }
  std::stable_partition(groups.begin(), groups.end(),
                        [this](const FindingGroups::Group& group) { return !Knows(group.id); });
}

absl::Status KnownFindings::Add(const FindingGroups::Group& group) {
  const FindingReport& report = group.report;
  if (!Knows(group.id)) new_findings_ += report.count;
  if (setup_.corpus.empty() || report.provisional || report.scenario.empty() ||
      group.id != GroupId(report.signature))
    return absl::OkStatus();
  CorpusEntry entry;
  entry.protocol = std::string(setup_.protocol->name());
  entry.defect = setup_.defect;
  return AddToCorpus(setup_.corpus, std::move(entry), report).status();
}

std::uint64_t KnownFindings::Violations(std::uint64_t found) const {
  return setup_.allow_known ? new_findings_ : found + failing_.size();
}

}  // namespace stampede
