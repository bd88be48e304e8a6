#include "stampede/replay/report/internal/timeline_calls.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "stampede/core/calls/calls.h"
#include "stampede/replay/internal/json_spans.h"

namespace stampede::report {
namespace {

// The digits after `name`, which is the field of a CallId or a CallTimer.
std::string NumberAfter(std::string_view name, const std::string& text) {
  constexpr char kDigits[] = "0123456789";
  const std::size_t first = text.find_first_of(kDigits, text.find(name));
  return first == text.npos ? ""
                            : text.substr(first, text.find_first_not_of(kDigits, first) - first);
}

void SetOutcome(RunEvents& run, Output& request) {
  request.outcome = request.end == MessageEnd::kUnderWay ? "still in flight" : "";
  const RunEvent* callee = FindStep(run, request.received);
  if (callee == nullptr) return;
  const auto reply = std::ranges::find(callee->outputs, request.call, &Output::call);
  if (reply == callee->outputs.end()) return;  // a later step may send it
  request.reply = FindStep(run, reply->received);
  request.outcome = reply->outcome;
  if (reply->end == MessageEnd::kUnderWay) {
    request.outcome += ", reply still in flight";
  } else if (reply->received == 0 && !reply->has_copy_arrived) {
    request.outcome += ", but no reply arrives";
  }
}

}  // namespace

void ReadCall(std::string_view message, Output& output) {
  if (!message.starts_with('{')) return;
  const std::vector<JsonSpan> parts = PartsOfJson(message);
  output.call = PartOfJson(parts, "call", "");
  if (output.call.empty()) return;
  const std::string_view key = PartOfJson(parts, "key", PartOfJson(parts, "prefix", ""));
  if (!key.empty()) output.key = PlainValue(key);
  output.outcome = PlainValue(PartOfJson(parts, "status", R"("answered")"));
}

void DescribeCalls(RunEvents& run) {
  std::map<std::pair<NodeId, std::string>, const Output*> latest;  // by caller and number
  std::vector<Output*> replies;
  for (RunEvent& event : run.events) {
    const NodeId node = event.node.value_or(NodeId());
    const auto timed = event.is_step() && event.type == CallTimer::kTypeName
                           ? latest.find({node, NumberAfter("number", event.fields)})
                           : latest.end();
    const Output* const before = timed == latest.end() ? nullptr : timed->second;
    for (Output& output : event.outputs) {
      if (output.call.empty()) continue;
      if (output.call == event.call && output.to.value_or(node).ToString() == event.from) {
        replies.push_back(&output);
        continue;
      }
      SetOutcome(run, output);
      latest[{node, NumberAfter("number", output.call)}] = &output;
    }
    if (before == nullptr) continue;
    event.fields = absl::StrCat("of ", before->type, before->key.empty() ? "" : " ", before->key,
                                timed->second == before ? ", abandoned" : "");
  }
  for (Output* reply : replies) reply->outcome.clear();
}

void ReadCall(std::string_view message, RunEvent& event) {
  if (!message.starts_with('{')) return;
  const std::vector<JsonSpan> parts = PartsOfJson(message);
  event.call = PartOfJson(parts, "call", "");
  if (event.call.empty()) return;
  std::vector<std::string> fields;
  for (const JsonSpan& part : parts) {
    const bool is_unused =
        part.value == "null" || part.value == "false" || part.value == "[]" || part.value == "\"\"";
    if (part.key != "\"call\"" && !is_unused)
      fields.push_back(std::string(part.key) + ":" + std::string(part.value));
  }
  event.call_fields = PlainJson(absl::StrCat("{", absl::StrJoin(fields, ","), "}"));
}

bool IsOfCalls(const Change& change) {
  const std::string path = "." + change.path + ".";
  return path.find(".pending_calls.") != path.npos || path.find(".last_call.") != path.npos;
}

void MergeCalls(RunEvents& run) {
  std::map<const RunEvent*, RunEvent*> reply_to;
  for (RunEvent& reply : run.events) {
    const RunEvent* request = reply.call.empty() ? nullptr : FindStep(run, reply.cause);
    // The handler behind a violation shows its state, and so keeps its row.
    if (request != nullptr && request->call == reply.call &&
        request->from == reply.node.value_or(NodeId()).ToString() && !request->shows_state &&
        request->outputs.size() == 1)
      reply_to.emplace(request, &reply);
  }
  // By node: where its next step is shown.
  std::map<NodeId, std::uint64_t> next_row;
  for (auto request = run.events.rbegin(); request != run.events.rend(); ++request) {
    if (!request->is_step() || request->omitted != Omitted::kNo) continue;
    std::uint64_t& next =
        next_row.try_emplace(request->node.value_or(NodeId()), UINT64_MAX).first->second;
    const auto found = reply_to.find(&*request);
    if (found == reply_to.end() || found->second->step > next || request->request != nullptr) {
      next = request->step;
      continue;
    }
    RunEvent& reply = *found->second;
    next = reply.step;
    reply.request = &*request;
    reply.omitted = Omitted::kNo;
    reply.is_pinned |= request->is_pinned;
    request->omitted = Omitted::kMerged;
  }
}

}  // namespace stampede::report
