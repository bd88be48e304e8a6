// A template of `stampede new` as a part. This source is compiled once for each template, with a
// name of its own for ProtocolName.
#include "gtest/gtest.h"
#include "protocol_name.cc"  // NOLINT(bugprone-suspicious-include)
#if __has_include("protocol_name_invariants.h")
#include "protocol_name_invariants.h"
using OfTemplate = ProtocolName;
#else
#include "stampede/invariants/raft/invariants.h"
using OfTemplate = stampede::RaftOf<ProtocolName>;
#endif
#include "tests/wrapped/wrapped.h"

TEST(AsAPart, ProtocolName) {
  stampede::wrapped::ExpectJudgedAsAlone<OfTemplate>(stampede::TypedProtocolDriver<OfTemplate>());
}
