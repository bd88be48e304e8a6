#include "stampede/histories/read/call_rows.h"

#include <array>
#include <map>
#include <optional>
#include <string>

#include "stampede/histories/read/defaults.h"

namespace stampede {
namespace {

using OperationVisitor =
    absl::FunctionRef<absl::Status(CallFields&, std::uint32_t call_line, std::uint32_t end_line)>;

// A row that waits for its return.
struct OpenCall {
  // The fields of the call. Those of `end` fill in the rest.
  CallFields Fields(CallFields end = {}) const {
    for (std::size_t i = 0; i < kCallFields; ++i) {
      const bool is_argument = i < static_cast<std::size_t>(CallField::kOutput);
      const auto& cell = cells[i];
      if (cell.has_value() && !cell->is_nil() && (is_argument || OrNil(end.at[i]).is_nil()))
        end.at[i] = &*cell;
    }
    return end;
  }

  std::array<std::optional<Datum>, kCallFields> cells;
  std::uint32_t line = 0;
};

absl::Status JoinEvents(absl::FunctionRef<absl::Status(RowVisitor)> rows, OperationVisitor visit) {
  using enum CallField;
  std::map<std::string, OpenCall> open;
  std::optional<bool> has_times;
  const auto abandon = [&](const OpenCall& call) {
    CallFields fields = call.Fields();
    return visit(fields, call.line, call.line);
  };
  auto status = rows([&](CallFields& fields, std::uint32_t line) {
    if (fields[kEvent] == nullptr) return visit(fields, line, line);
    const Datum place = Datum::Number(line);  // without times, the lines give the order
    const bool has_time = fields[kCall] != nullptr;
    if (std::exchange(has_times, has_time) == !has_time)
      return absl::InvalidArgumentError("either all calls and returns need a time, or none");
    if (!has_time) fields[kCall] = &place;
    const std::string event = CellText(fields[kEvent]);
    const std::string name = CellText(fields[kClient]) + "\n" + CellText(fields[kId]);
    const auto earlier = open.extract(name);
    if (Matches(kCallEvents, event)) {
      if (!earlier.empty()) {
        return absl::InvalidArgumentError(
            "the call of line " + std::to_string(earlier.mapped().line) +
            " has not returned: give --column NAME=client or NAME=id to tell the two apart");
      }
      OpenCall& call = open[name];
      call.line = line;
      for (std::size_t i = 0; i < kCallFields; ++i) {
        if (fields.at[i] != nullptr) call.cells[i] = *fields.at[i];
      }
      return absl::OkStatus();
    }
    if (earlier.empty()) return Expected("a call before this return", event);
    if (fields[kStatus] == nullptr && !Matches(kReturnEvents, event))
      fields[kStatus] = fields[kEvent];
    fields[kReturn] = fields[kCall];
    CallFields joined = earlier.mapped().Fields(fields);
    return visit(joined, earlier.mapped().line, line);
  });
  for (const auto& [name, call] : open) {
    if (!status.ok()) break;
    if (status = abandon(call); !status.ok()) status = InLine(call.line, status);
  }
  return status;
}

// Converts the steps of a transaction that are objects with the fields of a table to lists.
Datum AsSteps(Datum steps) {
  for (Datum& step : steps.items) {
    if (!step.is_map()) continue;
    CallFields fields;
    for (std::size_t i = 0; i + 1 < step.items.size(); i += 2) {
      if (const auto field = CallFieldOf(step.items[i].text)) fields[*field] = &step.items[i + 1];
    }
    using enum CallField;
    if (fields[kFunction] == nullptr || fields[kKey] == nullptr) continue;
    const Datum* value = OrNil(fields[kOutput]).is_nil() || !IsAnswered(fields[kFunction]->text)
                             ? fields[kInput]
                             : fields[kOutput];
    // A key with another name may hold the value. The step is then rejected.
    if (value != nullptr || step.items.size() == 4)
      step = Datum::List({*fields[kFunction], *fields[kKey], OrNil(value)});
  }
  return steps;
}

}  // namespace

absl::Status ReadCallRows(absl::FunctionRef<absl::Status(RowVisitor)> rows,
                          const ReadOptions& options, PassedOver& passed_over,
                          absl::FunctionRef<absl::Status(RecordedCall&)> take) {
  const auto renamed_rows = [&](RowVisitor visit) {
    return rows([&](CallFields& fields, std::uint32_t line) {
      const Datum*& function = fields[CallField::kFunction];
      const std::string* name =
          options.operations.empty() ? nullptr : RenamedOperation(CellText(function), options);
      if (name == nullptr) return visit(fields, line);
      const Datum renamed = Datum::Text(*name);
      function = &renamed;
      return visit(fields, line);
    });
  };
  OutputColumn outputs;
  JoinEvents(renamed_rows, [&](const CallFields& fields, std::uint32_t, std::uint32_t) {
    return outputs.Examine(fields, options) ? absl::OkStatus() : absl::CancelledError();
  }).IgnoreError();  // the next pass reports it
  return JoinEvents(
      renamed_rows, [&](CallFields& fields, std::uint32_t call_line, std::uint32_t end_line) {
        RecordedCall call;
        call.invocation.line = call_line;
        call.end.line = end_line;
        outputs.Apply(fields);
        Datum txn, steps;
        if (OrNil(fields[CallField::kFunction]).is_list() && fields[CallField::kInput] == nullptr) {
          fields[CallField::kInput] = &(steps = AsSteps(*fields[CallField::kFunction]));
          fields[CallField::kFunction] = &(txn = Datum::Text("txn"));
        }
        auto status = ReadCall(fields, options, call, passed_over);
        return status.ok() ? take(call) : status;
      });
}

}  // namespace stampede
