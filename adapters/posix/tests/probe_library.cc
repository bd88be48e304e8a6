// A shared library of the probe. It tries to change the folder $PROBE_FOLDER as it is loaded and
// unloaded.
#include <cstdlib>
#include <fcntl.h>
#include <string>
#include <unistd.h>

namespace {

void LeaveFile(const char* name) {
  const char* const folder = std::getenv("PROBE_FOLDER");  // NOLINT(concurrency-mt-unsafe)
  if (folder != nullptr) close(creat((std::string(folder) + name).c_str(), 0600));
}

int constructions = 0;

const struct Lifetime {
  Lifetime() {
    ++constructions;
    LeaveFile("/by-library-constructor");
  }
  ~Lifetime() { LeaveFile("/by-library-object"); }
} kLifetime;

[[gnu::destructor]] void Unload() {
  LeaveFile("/by-library-destructor");
}

}  // namespace

extern "C" int ConstructionsOfProbeLibrary() {
  return constructions;
}
