// The shipped protocols as parts.
#include "stampede/protocols/shipped.h"

#include "gtest/gtest.h"
#include "stampede/invariants/abd/invariants.h"
#include "stampede/invariants/raft/invariants.h"
#include "stampede/invariants/vsr/invariants.h"
#include "tests/wrapped/wrapped.h"

namespace stampede::wrapped {
namespace {

const ProtocolDriver& Alone(const std::string& name) {
  static const auto& registry = *new ProtocolRegistry(ShippedProtocols());
  return **registry.Find(name);
}

TEST(AsAPart, Abd) {
  ExpectJudgedAsAlone<Abd>(Alone("abd"));
}
TEST(AsAPart, Raft) {
  ExpectJudgedAsAlone<Raft>(Alone("raft"));
}
TEST(AsAPart, Vsr) {
  ExpectJudgedAsAlone<Vsr>(Alone("vsr"));
}

}  // namespace
}  // namespace stampede::wrapped
