#include "stampede/kernel/tasks/refusals.h"

#include <array>
#include <atomic>
#include <set>
#include <sys/mman.h>

#include "stampede/core/check.h"

namespace stampede::kernel {
namespace {

struct NotedRefusal {
  std::atomic<bool> is_taken;
  std::atomic<bool> is_whole;
  Refusal kind;
  char text[253];
};

std::array<NotedRefusal, 256>& NotedRefusals() {
  using All = std::array<NotedRefusal, 256>;
  static void* const shared =
      mmap(nullptr, sizeof(All), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  STAMPEDE_CHECK(shared != MAP_FAILED, "there are some pages of memory");
  return *static_cast<All*>(shared);
}

}  // namespace

void NoteRefusal(Refusal kind, std::string_view what) {
  what = what.substr(0, sizeof(NotedRefusal::text) - 1);
  for (NotedRefusal& one : NotedRefusals()) {
    if (one.is_whole && one.kind == kind && what == one.text) return;
    if (one.is_taken.exchange(true)) continue;
    one.kind = kind;
    what.copy(one.text, what.size());
    one.is_whole = true;
    return;
  }
}

std::vector<std::string> RefusalsOf(Refusal kind) {
  std::set<std::string> texts;
  for (const NotedRefusal& one : NotedRefusals()) {
    if (one.is_whole && one.kind == kind) texts.insert(one.text);
  }
  return {texts.begin(), texts.end()};
}

}  // namespace stampede::kernel
