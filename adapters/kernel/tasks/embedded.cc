#include "stampede/kernel/tasks/embedded.h"

// ccache sees the directive, and does not cache this source.
asm(".pushsection .rodata\n"
    "kStubBegin: .incbin \"" STAMPEDE_STUB_FOLDER
    "/stub\"\nkStubEndsAt:\n"
    "kVdsoBegin: .incbin \"" STAMPEDE_STUB_FOLDER
    "/vdso\"\nkVdsoEndsAt:\n"
    ".popsection");

extern "C" {
[[gnu::visibility("hidden")]] extern const char kStubBegin[], kStubEndsAt[], kVdsoBegin[],
    kVdsoEndsAt[];
}

namespace stampede::kernel {

std::string_view StubImage() {
  return {&kStubBegin[0], &kStubEndsAt[0]};
}
std::string_view VdsoImage() {
  return {&kVdsoBegin[0], &kVdsoEndsAt[0]};
}

}  // namespace stampede::kernel
