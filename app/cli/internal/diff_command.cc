// `stampede diff`: shows where and how two traces first differ.
#include <iostream>

#include "stampede/cli/internal/inputs.h"
#include "stampede/hunt/files/files.h"
#include "stampede/replay/trace_diff.h"

namespace stampede {
namespace {

struct DiffOptions {
  std::string a;
  std::string b;
  std::uint64_t lines = 10;
};

int Diff(const DiffOptions& options) {
  const auto a = ReadFile(options.a);
  if (!a.ok()) return RefuseInput(a.status(), options.a);
  const auto b = ReadFile(options.b);
  if (!b.ok()) return RefuseInput(b.status(), options.b);
  const auto difference = DiffTraces(*a, *b, options.lines);
  if (!difference.ok()) return RefuseInput(difference.status());
  std::cout << "A is " << options.a << "\nB is " << options.b << "\n"
            << ShowDifference(*difference, options.lines);
  const bool same = difference->changed.empty() && difference->steps_only_a.empty() &&
                    difference->steps_only_b.empty();
  return ExitCodeOf({.checked = 1, .violations = same ? 0U : 1U});
}

}  // namespace

CommandWork DiffCommand(Subcommand& command, const CommandContext&) {
  const auto options = std::make_shared<DiffOptions>();
  command.Add("a", options->a, "A trace, compressed (.gz, .zst) or not; - is standard input")
      .Required();
  command.Add("b", options->b, "Another trace").Required();
  command.Add("--lines", options->lines, "Show at most N differences of each kind");
  return {.run = [options] { return Diff(*options); },
          .check =
              [options] {
                return CheckInputs({options->a, options->b});
              }};
}

}  // namespace stampede
