// The members of the struct that describes a linked program, as rows of the table of the contract
// (core/contract/table.h).
#ifndef STAMPEDE_POSIX_INTERNAL_PROGRAM_MEMBERS_H_
#define STAMPEDE_POSIX_INTERNAL_PROGRAM_MEMBERS_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

#include "stampede/hosted/internal/node_members.h"
#include "stampede/posix/client.h"
#include "stampede/posix/command.h"

#define STAMPEDE_SCOPE \
  using Request = std::conditional_t<harness::ChoosesWorkload<T>, harness::Request, posix::Request>;

namespace stampede::posix::internal {
namespace program_rows {

namespace of_protocol = ::stampede::internal::protocol_rows;
namespace of_node = hosted::internal::node_rows;

STAMPEDE_BEGIN_TABLE();

// Required. The `main` of a `stampede_add_program`.
STAMPEDE_MEMBER(
    kMain, "static constexpr auto kMain = stampede_main_NAME", "", requires { *&T::kMain; });
// Required. Where clients connect.
STAMPEDE_CONSTANT(std::uint16_t, kPort, 0);
// Required. The command line of a node.
STAMPEDE_FUNCTION(posix::Command, CommandOf, (const Context<P>&), "");
// Required. The bytes of a request. `Request` is `harness::Request` with a kWorkload, and else
// `posix::Request`.
STAMPEDE_FUNCTION(std::string, Encode, (const Request&), "");
// Required. It removes what it has understood from `received`. With a kWorkload, it gives responses
// by `Reply::Answer`.
STAMPEDE_FUNCTION(posix::Reply, Decode, (const Request&, std::string& received), "");
// The handshake of each new connection. A client calls it when the connection opens, after each
// `Send` and when bytes arrive, until it is `Done`.
STAMPEDE_FUNCTION(posix::Greeting, Greet, (const posix::Handshake&, std::string& received), "");
// Without a kWorkload: which of "get", "put", "append" and "cas" clients send.
STAMPEDE_MEMBER(
    kVerbs, "static constexpr auto kVerbs = Names(...)", "get and put",
    requires { std::string_view(*(&T::kVerbs)->begin()); });
// Without a kWorkload: the program executes a repeated request once, so clients retry. Otherwise a
// client gives up a write that may have been executed.
STAMPEDE_CONSTANT(bool, kRepeats, false);
// How long a client waits for a response at first.
STAMPEDE_CONSTANT(Duration, kPatience, Milliseconds(200));
// The only number of replicas that runs have, unless it is 0.
STAMPEDE_CONSTANT(std::uint16_t, kReplicas, 0);
// Whether the program is started again after any exit. Otherwise an exit is a finding, unless it
// follows a disk fault. An abort or an uncaught exception is always a finding.
STAMPEDE_CONSTANT(bool, kMayExit, false);
STAMPEDE_ADD_ROW(of_node::kWorkloadRow);
STAMPEDE_ADD_ROW(of_node::kSyncsFailRow);
STAMPEDE_ADD_ROW(of_protocol::kNameRow);
STAMPEDE_ADD_ROW(of_protocol::kVersionsRow);
STAMPEDE_ADD_ROW(of_protocol::kGuaranteesRow);
STAMPEDE_ADD_ROW(of_protocol::kWaivesRow);
STAMPEDE_ADD_ROW(of_protocol::ConfigRow);
STAMPEDE_ADD_ROW(of_protocol::KnobRow);
STAMPEDE_ADD_ROW(of_protocol::DefectRow);

struct Table : STAMPEDE_ROWS_SO_FAR() {};

}  // namespace program_rows

template <class Program, class P>
constexpr bool CheckProgram() {
  using namespace program_rows;  // NOLINT(google-build-using-namespace)
  return ::stampede::internal::CheckMembers<Program, P>(Table()) &&
         ::stampede::internal::RequireIf<true, Program, P, kMainRow, kPortRow, CommandOfRow,
                                         EncodeRow, DecodeRow>();
}

}  // namespace stampede::posix::internal

#undef STAMPEDE_SCOPE

#endif  // STAMPEDE_POSIX_INTERNAL_PROGRAM_MEMBERS_H_
