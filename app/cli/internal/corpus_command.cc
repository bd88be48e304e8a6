// `stampede corpus`: lists, prunes or minimizes the saved findings of earlier hunts.
#include <iostream>

#include "stampede/cli/internal/commands.h"
#include "stampede/cli/internal/in_child.h"
#include "stampede/cli/internal/progress.h"
#include "stampede/core/json.h"
#include "stampede/hunt/folder/corpus.h"
#include "stampede/hunt/known/same_site.h"

namespace stampede {
namespace {

struct CorpusOptions {
  std::string action;
  std::string corpus;
  std::string protocol;
  ShrinkLimits shrink = {.runs = 20'000, .rules = internal::NewSameSiteRules};
  ChildOptions children;
  std::string format = "human";
};

// Runs the entries and prints which still fail. `prune` also removes the entries that pass.
int Judge(const std::vector<CorpusEntry>& entries, const CorpusOptions& options,
          const ProtocolRegistry& protocols) {
  const bool prune = options.action == "prune";
  int exit_code = kNothingFound;
  for (const CorpusEntry& entry : entries) {
    if (ListenForInterrupts()) return FirstOf(exit_code, kWasInterrupted);
    const auto protocol = protocols.Find(entry.protocol);
    CorpusVerdict verdict;
    verdict.entry = entry;
    if (protocol.ok()) {
      verdict = RunEntry(options.corpus, entry, **protocol, options.children.limits(),
                         /*searches=*/true, internal::AddCurrentSignatures);
    } else {
      verdict.error = std::string(protocol.status().message());
    }
    const bool dropped =
        prune && verdict.is_conclusive() && !verdict.fails && verdict.violation.empty();
    if (dropped) {
      const auto status = RemoveFromCorpus(options.corpus, entry);
      if (!status.ok()) return RefuseInput(status);
    }
    if (options.format == "json") {
      Json json = ToJson(verdict);
      json["dropped"] = dropped;
      std::cout << JsonLine(Json{{"entry", json}}) << "\n";
    } else {
      std::cout << ShowVerdict(verdict) << (dropped ? "; dropped" : "") << "\n";
    }
    if (!verdict.error.empty()) exit_code = FirstOf(exit_code, kBadInput);
    if (!verdict.stale.empty() && !verdict.fails) exit_code = FirstOf(exit_code, kUndecided);
    if ((verdict.fails || !verdict.violation.empty()) && !prune)
      exit_code = FirstOf(exit_code, kViolationFound);
  }
  return exit_code;
}

int Minimize(const std::vector<CorpusEntry>& entries, const CorpusOptions& options,
             const ProtocolRegistry& protocols) {
  int exit_code = kNothingFound;
  for (const CorpusEntry& entry : entries) {
    if (ListenForInterrupts()) return FirstOf(exit_code, kWasInterrupted);
    const auto protocol = protocols.Find(entry.protocol);
    const auto smaller = protocol.ok() ? MinimizeEntry(options.corpus, entry, **protocol,
                                                       options.shrink, options.children.limits())
                                       : protocol.status();
    if (!smaller.ok()) {
      exit_code = FirstOf(exit_code, RefuseInput(smaller.status(), entry.id));
      continue;
    }
    std::cout << entry.id << "  " << entry.invariant << ": " << entry.actions << " actions -> "
              << smaller->actions << (smaller->id == entry.id ? "" : ", now " + smaller->id)
              << "\n";
  }
  return exit_code;
}

int ServeCorpus(const CorpusOptions& options, const ProtocolRegistry& protocols) {
  const auto entries = ReadCorpus(options.corpus, options.protocol);
  if (!entries.ok()) return RefuseInput(entries.status());
  if (entries->empty()) {
    return RefuseInput(absl::NotFoundError("the corpus has no entries"), options.corpus);
  }
  return options.action == "minimize" ? Minimize(*entries, options, protocols)
                                      : Judge(*entries, options, protocols);
}

}  // namespace

CommandWork CorpusCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<CorpusOptions>();
  command
      .Add("action", options->action,
           "list: run all entries and show which still fail. prune: remove those that no longer "
           "fail. minimize: shrink them further, and merge entries that become identical")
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
