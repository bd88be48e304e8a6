#include "stampede/hunt/executor.h"

#include "stampede/hunt/runs/process_hunt.h"

namespace stampede {

std::vector<ScenarioFileResult> Executor::RunScenarioFiles(const std::vector<std::string>& files,
                                                           const ProtocolRegistry& protocols,
                                                           ScenarioRunOptions options) const {
  if (!in_process()) {
    options.limits = *children();
    return RunScenarioFilesInChildren(files, protocols, options);
  }
  const ScenarioTrace& trace = options.trace;
  if (trace.file.empty() && !trace.story && trace.runs == 1) {
    return stampede::RunScenarioFiles(files, protocols, options.jobs, trace);
  }
  std::vector<ScenarioFileResult> results;  // sequential: one trace file, events logged in order
  for (const std::string& file : files) results.push_back(RunScenarioFile(file, protocols, trace));
  return results;
}

absl::StatusOr<HuntResult> Executor::Hunt(const HuntPlan& asked, const SeededRuns& runs,
                                          const std::atomic<bool>& stop,
                                          const std::function<void(const HuntProgress&)>& progress,
                                          std::chrono::milliseconds interval,
                                          const NewPeer& new_peer) const {
  return HuntWith(*this, asked, runs, stop, progress, interval, new_peer);
}

std::optional<RunDifference> Executor::Locate(const Nondeterminism& found, const SeededRuns& runs,
                                              const NewPeer& new_peer,
                                              const std::function<bool()>& stop) const {
  if (!in_process()) return LocateInChild(found, runs, *children(), new_peer, stop);
  const auto peer = new_peer ? new_peer() : nullptr;
  return stampede::Locate(found.run_seed, found.where, runs, peer.get());
}

absl::StatusOr<FindingReport> Executor::Report(const Finding& finding,
                                               const ProtocolDriver& protocol,
                                               const SeededRuns& runs,
                                               const FindingReportOptions& options,
                                               CallOptions call) const {
  if (in_process()) return ReportFinding(finding, protocol, runs, options);
  call.limits = *children();
  return ReportFindingInChild(finding, protocol, runs, options, call);
}

}  // namespace stampede
