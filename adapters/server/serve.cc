#include "stampede/node/serve.h"

#include <cstdio>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/process/inherited_state.h"
#include "stampede/core/text/json.h"
#include "stampede/node/any_server.h"

namespace stampede::internal {
namespace {

// A server whose operations and results are text.
class ShellServer final : public AnyServer {
 public:
  explicit ShellServer(std::unique_ptr<AnyHost> host) : AnyServer(std::move(host)) {}
  using AnyServer::Open;

  std::string ShowSettings() const {
    std::string text;
    for (const SettingInfo& setting : host().ListSettings())
      text.append("  " + setting.name + "=" + setting.usual + "\n");
    return text.empty() ? text : "\nSettings, with their defaults:\n" + text;
  }

  // A string needs no quotes, and is printed without.
  absl::Status CallAndPrint(const std::string& text, Duration timeout) {
    auto operation = host().ParseOperation(text);
    if (!operation.ok()) {
      auto as_string = host().ParseOperation(JsonLine(Json(text)));
      if (as_string.ok() || !ParseJson(text).ok()) operation = std::move(as_string);
    }
    if (!operation.ok())
      return absl::InvalidArgumentError("--invoke: " + std::string(operation.status().message()));
    const auto result = CallBytes(*operation, timeout);
    if (!result.ok()) return result.status();
    std::string line = host().ShowResult(*result);
    if (const auto json = ParseJson(line); json.ok() && json->is_string())
      line = json->get<std::string>();
    line += '\n';
    if (std::fwrite(line.data(), 1, line.size(), stdout) == line.size() && std::fflush(stdout) == 0)
      return absl::OkStatus();
    return absl::InternalError("cannot write the result to standard output");
  }
};

}  // namespace

int ServeHost(int argc, const char* const* argv, std::unique_ptr<AnyHost> host) {
  ResetInheritedState();  // or its messages could end up in its log
  ServerOptions options;
  std::vector<std::string> operations;
  Duration timeout = Seconds(10);
  std::vector<Flag> flags = FlagsOf(options);
  flags.push_back({"--invoke", "OPERATION",
                   "With a client as --id: print the result and end. JSON or a string; repeatable",
                   [&operations](std::string_view text) {
                     operations.emplace_back(text);
                     return absl::OkStatus();
                   }});
  flags.push_back(
      DurationFlag("--timeout", "How long --invoke waits for an answer (10s)", timeout));

  const std::string program = argc > 0 ? argv[0] : "server";
  ShellServer server(std::move(host));
  absl::Status status = ParseFlags(argc, argv, flags);
  if (absl::IsCancelled(status)) {
    const std::string help = "Usage: " + program + " --id NODES [FLAG...]\n\n" + ShowFlags(flags);
    std::fputs((help + server.ShowSettings()).c_str(), stdout);
    return 0;
  }
  options.quiet = options.quiet || !operations.empty();
  if (status.ok()) status = server.Open(std::move(options));
  if (status.ok()) server.RecordCrashes();
  if (status.ok() && operations.empty()) {
    server.StopOnSignals();
    status = server.Run();
  }
  for (const std::string& operation : operations) {
    if (status.ok()) status = server.CallAndPrint(operation, timeout);
  }
  if (status.ok()) return 0;
  std::fputs((program + ": " + std::string(status.message()) + "\n").c_str(), stderr);
  return absl::IsInvalidArgument(status) ? 2 : 1;
}

}  // namespace stampede::internal
