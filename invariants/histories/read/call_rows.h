// Turns the rows of a table, or JSON objects, into operations. An operation has one row, or one for
// its call and one for its return.
#ifndef STAMPEDE_HISTORIES_READ_CALL_ROWS_H_
#define STAMPEDE_HISTORIES_READ_CALL_ROWS_H_

#include <cstdint>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "stampede/histories/read/recorded_call.h"

namespace stampede {

// The words of a column of events.
inline constexpr std::string_view kCallEvents = "call|invoke|start|begin|request";
inline constexpr std::string_view kReturnEvents = "return|complete|end|finish|response";

using RowVisitor = absl::FunctionRef<absl::Status(CallFields&, std::uint32_t line)>;

// `rows` visits all rows until an error. It is called twice.
absl::Status ReadCallRows(absl::FunctionRef<absl::Status(RowVisitor)> rows,
                          const ReadOptions& options, PassedOver& passed_over,
                          absl::FunctionRef<absl::Status(RecordedCall&)> take);

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_READ_CALL_ROWS_H_
