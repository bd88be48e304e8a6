#include "stampede/replay/process/machine.h"

#include <fstream>
#include <sstream>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "stampede/replay/process/usable_machine.h"

namespace stampede {

std::string ProcessorIn(std::string_view cpuinfo) {
  // The key depends on the architecture.
  for (const char* key : {"model name", "Model", "cpu model", "uarch"}) {
    for (const absl::string_view line : absl::StrSplit(std::string(cpuinfo), '\n')) {
      const std::pair<std::string, std::string> entry =
          absl::StrSplit(line, absl::MaxSplits(':', 1));
      const absl::string_view value = absl::StripAsciiWhitespace(entry.second);
      if (absl::StripAsciiWhitespace(entry.first) == key && !value.empty())
        return std::string(value);
    }
  }
  return "unknown";
}

MachineInfo ThisMachine() {
  std::ostringstream text;
  text << std::ifstream("/proc/cpuinfo").rdbuf();
  return {ProcessorIn(text.str()), UsableCores()};
}

BuildInfo ThisBuild() {
  BuildInfo build;
#if defined(__clang__)
  build.compiler = "clang " __clang_version__;
  build.compiler.erase(build.compiler.find_last_not_of(' ') + 1);
#elif defined(__GNUC__)
  build.compiler = "gcc " __VERSION__;
#else
  build.compiler = "unknown";
#endif
#ifdef __OPTIMIZE__
  build.optimized = true;
#endif
#ifndef NDEBUG
  build.assertions = true;
#endif
  return build;
}

std::string Show(const MachineInfo& machine) {
  return machine.processor + ", " + std::to_string(machine.cores) +
         (machine.cores == 1 ? " core" : " cores");
}

std::string Show(const BuildInfo& build) {
  return build.compiler + (build.optimized ? ", optimized" : ", not optimized") +
         (build.assertions ? ", with assertions" : "");
}

}  // namespace stampede
