// `stampede corpus`: lists, prunes or minimizes the saved findings of earlier hunts.
#include <iostream>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/cli/internal/commands.h"
#include "stampede/cli/internal/in_child.h"
#include "stampede/cli/internal/progress.h"
#include "stampede/core/text/json.h"
#include "stampede/hunt/folder/corpus.h"

namespace stampede {
namespace {

struct CorpusOptions {
  std::string action;
  std::string corpus;
  std::string protocol;
  ShrinkLimits shrink = {.runs = 20'000};
  ChildOptions children;
  std::string format = "human";
};

// Only the entry's own failure may be shrunk, and only from a scenario that has all its steps.
bool CanMinimize(const CorpusVerdict& verdict) {
  return verdict.fails && !verdict.is_of_trace && verdict.failing_run.empty() &&
         verdict.stale.empty();
}

// Runs the entry, applies the action to it, and prints the result.
internal::Evidence Serve(const CorpusEntry& entry, const CorpusOptions& options,
                         const ProtocolRegistry& protocols) {
  const auto protocol = protocols.Find(entry.protocol);
  const ChildLimits limits = options.children.limits();
  CorpusVerdict verdict;
  if (protocol.ok()) {
    verdict = RunEntry(options.corpus, entry, **protocol, limits, ListenForInterrupts());
  } else {
    verdict.entry = entry;
    verdict.error = std::string(protocol.status().message());
  }
  std::string text = ShowVerdict(verdict);
  absl::Status status;
  bool dropped = false;
  if (options.action == "prune" && verdict.is_fixed()) {
    status = RemoveFromCorpus(options.corpus, entry);
    dropped = status.ok();
  } else if (options.action == "minimize" && CanMinimize(verdict)) {
    ShrinkLimits shrink = options.shrink;
    shrink.stop = &ListenForInterrupts();
    const auto actions = MinimizeEntry(options.corpus, verdict.entry, **protocol, shrink, limits);
    status = actions.status();
    verdict.entry.actions = actions.value_or(entry.actions);
    text += absl::StrCat("; ", entry.actions, " actions -> ", verdict.entry.actions);
  }
  if (options.format == "json") {
    Json json = ToJson(verdict);
    json["dropped"] = dropped;
    std::cout << JsonLine(Json{{"entry", json}}) << "\n";
  } else {
    std::cout << text << (dropped ? "; dropped" : "") << "\n";
  }
  std::cout << std::flush;
  internal::Evidence evidence = verdict.evidence();
  if (!status.ok()) {
    LogError(entry.id + ": " + std::string(status.message()));
    ++evidence.refused;
  }
  return evidence;
}

int ServeCorpus(const CorpusOptions& options, const ProtocolRegistry& protocols) {
  const auto entries = ReadCorpus(options.corpus, options.protocol);
  if (!entries.ok()) return RefuseInput(entries.status());
  if (entries->empty()) {
    return RefuseInput(absl::NotFoundError("the corpus has no entries"), options.corpus);
  }
  internal::Evidence evidence;
  // Pruning and minimizing are meant for a corpus with open bugs.
  if (options.action != "list") evidence.wish = internal::Evidence::Wish::kEither;
  for (const CorpusEntry& entry : *entries) {
    if (!ListenForInterrupts()) evidence.Add(Serve(entry, options, protocols));
  }
  evidence.interrupted = ListenForInterrupts();
  return internal::Decide(std::move(evidence)).code;
}

}  // namespace

CommandWork CorpusCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<CorpusOptions>();
  command
      .Add("action", options->action,
           "list: run all entries and show which still fail. prune: remove those that pass. "
           "minimize: shrink those that still fail further")
      .Required()
      .OneOf({"list", "prune", "minimize"});
  command.Add("corpus", options->corpus, "The directory given to `hunt --corpus`").Required();
  command.Add("--protocol", options->protocol, "Only entries of this protocol");
  command.Add("--shrink-runs", options->shrink.runs,
              "For minimize: shrink each entry in about N runs");
  command.Add("--format", options->format, "How to print the result").OneOf({"human", "json"});
  options->children.AddTo(command);
  return {.run = [options, &context] { return ServeCorpus(*options, context.protocols); },
          .check = [options] { return options->children.Parse(); }};
}

}  // namespace stampede
