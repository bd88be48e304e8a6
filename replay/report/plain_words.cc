#include "stampede/replay/report/plain_words.h"

#include <cstdio>
#include <type_traits>

#include "absl/strings/str_replace.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/message_text.h"
#include "stampede/core/text/time_text.h"
#include "stampede/core/values/visit.h"
#include "stampede/replay/internal/unsynced_writes.h"
#include "stampede/sim/faults/fault_table.h"

namespace stampede::report {
namespace {

// "a", "a and b", "a, b and c".
template <class List, class F>
std::string Enumerate(const List& list, F&& show) {
  std::vector<std::string> words;
  for (const auto& one : list) words.push_back(show(one));
  return internal::ListOf(words, " and ", words.size());
}

std::string Show(const std::vector<NodeId>& nodes) {
  return Enumerate(nodes, [](NodeId node) { return node.ToString(); });
}

std::string Links(const std::vector<LinkPattern>& links) {
  return (links.size() == 1 ? "the link " : "the links ") + Enumerate(links, ShowLink);
}

std::string Owners(const char* what, const char* many, const std::vector<NodeId>& nodes) {
  return std::string("the ") + (nodes.size() == 1 ? what : many) + " of " + Show(nodes);
}

std::string For(std::optional<Duration> span) {
  return span.has_value() ? ", for " + ShowDuration(*span) : "";
}

template <class... F>
struct Overloaded : F... {
  using F::operator()...;
};
template <class... F>
Overloaded(F...) -> Overloaded<F...>;

std::string ShowJson(const std::string& text) {
  const auto json = ParseJson(text);
  return json.ok() && json->is_string() ? json->get<std::string>() : text;
}

// The start of a step's sentence, which describes the trigger: "At 5 ms, ".
std::string When(const scenario::Trigger& trigger, const Vocabulary& vocabulary) {
  const auto plus = [](Duration span) {
    return span == Duration() ? std::string("After ") : ShowDuration(span) + " after ";
  };
  return internal::Visit(
      Overloaded{
          [](const scenario::InOrder&) -> std::string { return ""; },
          [](const scenario::AtTime& time) { return "At " + ShowMilliseconds(time.at) + ", "; },
          [&](const scenario::AfterInput& after) {
            return plus(after.plus) + ShowInputName(after.input, vocabulary) + ", ";
          },
          [&](const scenario::AfterStep& after) {
            return plus(after.plus) + "the step called " + after.name + ", ";
          },
          [&](const scenario::When& when) {
            return "When " + ShowCondition(when.condition, vocabulary) + ", ";
          }},
      trigger);
}

std::string MessagesIn(const scenario::OnMessages& on, const Vocabulary& vocabulary) {
  const char* which = on.which == scenario::OnMessages::Which::kAll     ? "every in-flight "
                      : on.which == scenario::OnMessages::Which::kEvery ? "every "
                                                                        : "";
  return which + Enumerate(on.messages, [&](const MessagePattern& pattern) {
           return ShowMessageOf(on, static_cast<std::size_t>(&pattern - on.messages.data()),
                                vocabulary);
         });
}

std::string Does(const scenario::OnMessages& on, const Vocabulary& vocabulary) {
  using Verb = scenario::OnMessages::Verb;
  const bool many = on.messages.size() > 1;
  const std::string is = many ? " are " : " is ";
  const std::string what = MessagesIn(on, vocabulary);
  switch (on.verb) {
    case Verb::kDrop: return what + is + "lost";
    case Verb::kDuplicate:
      return what + (many ? " arrive" : " arrives") + " twice, the second time " +
             ShowDuration(on.by) + " later";
    case Verb::kDelay: return what + is + "delayed by " + ShowDuration(on.by);
    case Verb::kHold: return what + is + "held back";
    case Verb::kRelease: return what + is + "released";
    case Verb::kDeliver: return what + is + "delivered";
  }
  return what;
}

std::string Does(const scenario::Crash& crash, const Vocabulary& vocabulary) {
  std::string text = crash.node.ToString() + " crashes";
  if (crash.input.has_value()) {
    text += " while it handles " + ShowInputName(*crash.input, vocabulary) + ", after " +
            std::to_string(crash.effects) + " of that step's effects";
  }
  text += internal::ShowDiskLoss(crash.loss);
  return text + (crash.span.has_value() ? ", and restarts after " + ShowDuration(*crash.span)
                                        : ", and stays down");
}

// An operation of a workload, such as {"type": "add", "element": 3}, reads "add 3".
std::string ShowOperation(const std::string& operation) {
  const Json json = ParseJson(operation).value_or(Json());
  if (!json.is_object() || !json.contains("type")) return ShowJson(operation);
  std::string words;
  for (const Json& value : json)
    words += (words.empty() ? "" : " ") +
             (value.is_string() ? value.get<std::string>() : JsonLine(value));
  return words;
}

std::string Does(const scenario::Action& action, const Vocabulary& vocabulary) {
  return internal::Visit(
      Overloaded{
          [](const scenario::Invoke& invoke) {
            return invoke.client.ToString() + " asks " +
                   (invoke.to.has_value() ? invoke.to->ToString() + " " : "") + "for " +
                   ShowOperation(invoke.operation);
          },
          [&](const scenario::Fire& fire) {
            if (vocabulary.IsCommand(fire.timer))
              return fire.node.ToString() + " runs " + std::string(vocabulary.timers[fire.timer]);
            return "the " + std::string(vocabulary.timers[fire.timer]) + " timer of " +
                   fire.node.ToString() + " fires";
          },
          [&](const scenario::OnMessages& on) { return Does(on, vocabulary) + For(on.span); },
          [](const scenario::Inject& inject) {
            return InPlainWords(inject.fault) + For(inject.span) +
                   (inject.lasts ? ", and never heals" : "");
          },
          [&](const scenario::Crash& crash) { return Does(crash, vocabulary); },
          [&](const scenario::Entropy& entropy) {
            return "the random bits of " + ShowInputName(entropy.input, vocabulary) + " are fixed";
          },
          [](const scenario::Sync& sync) {
            return "the sync of " + sync.node.ToString() + " ends";
          },
          [](const scenario::Clock& clock) {
            return "the clock of " + clock.node.ToString() + " is set to " +
                   std::to_string(clock.reads.microseconds()) + " microseconds";
          },
          [](const scenario::Restart& restart) { return restart.node.ToString() + " restarts"; },
          [](const scenario::Hold& hold) {
            return "a sync of " + hold.node.ToString() + " is held";
          },
          [](const scenario::Automatic&) {
            return std::string("timers fire and syncs complete automatically");
          },
          [](const scenario::Upgrade& upgrade) {
            return upgrade.node.ToString() + " changes to version " +
                   std::to_string(upgrade.version);
          },
          [](const scenario::Resume& resume) {
            return Show(resume.nodes) + (resume.nodes.size() == 1 ? " resumes" : " resume");
          },
          [](const scenario::Heal& heal) {
            return heal.links.empty()
                       ? "all faults end"
                       : Links(heal.links) + (heal.links.size() == 1 ? " heals" : " heal");
          },
          [](const scenario::EndRule& end) { return "the fault '" + end.name + "' ends"; },
          [](const scenario::Run& run) {
            return "the run continues for " + ShowDuration(run.span);
          },
          [&](const scenario::Until& until) {
            return "the run continues until " + ShowCondition(until.condition, vocabulary);
          },
          [](const scenario::Check& check) {
            return check.node.ToString() + " must be in the state " + check.fields;
          },
          [&](const scenario::CheckThat& check) {
            return "this must hold: " + ShowCondition(check.condition, vocabulary);
          },
          [&](const scenario::Never& never) {
            return "this must not happen" + For(never.span) + ": " +
                   ShowCondition(never.condition, vocabulary);
          },
          [](const scenario::Settle&) {
            return std::string("all faults end, and the cluster must recover");
          }},
      action);
}

}  // namespace

std::string ShowRate(std::int64_t rate) {
  char text[64];
  std::snprintf(text, sizeof(text), "%.6g times as fast as true time",
                static_cast<double>(rate) / 1e6);
  return text;
}

std::string InPlainWords(const TimedFault& fault) {
  return internal::Visit(
      Overloaded{
          []<class F>(const F& one) {
            constexpr const char* kText = internal::RowOf(internal::kKindOfFault<F>).field.active;
            static_assert(kText != nullptr, "A fault with an amount needs its own case below");
            return absl::StrReplaceAll(kText, {{"$0", Show(one.nodes)},
                                               {"$1", Owners("disk", "disks", one.nodes)},
                                               {"$2", one.nodes.size() == 1 ? "is" : "are"}});
          },
          [](const fault::Cut& cut) {
            return Links(cut.links) + (cut.links.size() == 1 ? " is cut" : " are cut");
          },
          [](const fault::Partition& partition) {
            return "the network is partitioned into " +
                   Enumerate(partition.groups, [](const std::vector<NodeId>& group) {
                     return "{" + Show(group) + "}";
                   });
          },
          [](const fault::SlowNode& slow) {
            return "messages to and from " + Show(slow.nodes) + " take " + ShowDuration(slow.by) +
                   " longer";
          },
          [](const fault::SlowLink& slow) {
            return Links(slow.links) + (slow.links.size() == 1 ? " is " : " are ") +
                   ShowDuration(slow.by) + " slower";
          },
          [](const fault::LossyLink& lossy) {
            return Links(lossy.links) + (lossy.links.size() == 1 ? " loses" : " lose") +
                   " one message in " + std::to_string(lossy.one_in);
          },
          [](const fault::SlowDisk& slow) {
            return Owners("disk", "disks", slow.nodes) +
                   (slow.nodes.size() == 1 ? " takes " : " take ") + ShowDuration(slow.by) +
                   " longer to sync";
          },
          [](const fault::ClockSetBack& back) {
            return Owners("wall clock", "wall clocks", back.nodes) +
                   (back.nodes.size() == 1 ? " is" : " are") + " set back by " +
                   ShowDuration(back.by);
          },
          [](const fault::RandomStalls& stalls) {
            if (stalls.once.has_value())
              return "a thread of " + Show(stalls.nodes) + " stalls for " +
                     ShowDuration(*stalls.once);
            return "threads of " + Show(stalls.nodes) + " stall at random";
          },
          [](const fault::Stall& stall) {
            return (stall.hit.has_value() ? "one thread at a time of " : "each thread of ") +
                   Show(stall.nodes) + " stalls for " + ShowDuration(stall.by) + " at `" +
                   stall.site + "`";
          },
          [](const fault::ClockDrift& drift) {
            return Owners("clock", "clocks", drift.nodes) +
                   (drift.nodes.size() == 1 ? " runs " : " run ") + ShowRate(drift.rate);
          },
          [](const fault::ClockJump& jump) {
            return Owners("clock", "clocks", jump.nodes) +
                   (jump.nodes.size() == 1 ? " jumps" : " jump") + " ahead by " +
                   ShowDuration(jump.by);
          }},
      fault);
}

std::string InPlainWords(const scenario::Step& step, const Vocabulary& vocabulary) {
  std::string text = When(step.trigger, vocabulary) + Does(step.action, vocabulary) + ".";
  if (std::holds_alternative<scenario::InOrder>(step.trigger) && text.starts_with("the ")) {
    text[0] = 'T';
  }
  return text;
}

}  // namespace stampede::report
