#include <string>
#include <utility>

#include "stampede/cli/command_line.h"
#include "stampede/external/driver.h"
#include "stampede/protocols/shipped.h"

namespace {

absl::StatusOr<stampede::NodeProtocol> LoadNode(const std::string& command) {
  auto driver = stampede::external::NewDriver(command);
  if (!driver.ok()) return driver.status();
  return stampede::NodeProtocol{*std::move(driver), stampede::external::RequiredMarks(),
                                stampede::external::BuildOfProgram()};
}

}  // namespace

int main(int argc, char** argv) {
  return stampede::RunCommandLine(argc, argv, stampede::ShippedProtocols(),
                                  stampede::ShippedExplorers(), &LoadNode);
}
