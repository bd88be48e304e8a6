#include "stampede/hosted/library/api.h"

#include <string_view>
#include <utility>

#include "stampede/core/process/check.h"
#include "stampede/hosted/library/library_node.h"
#include "stampede/hosted/real_world.h"

namespace {

using stampede::hosted::internal::current_simulator;
using stampede::hosted::internal::LibraryNode;

LibraryNode& RunningNode() {
  LibraryNode* const node = LibraryNode::Running();
  STAMPEDE_CHECK(node != nullptr, "Stampede's functions are called only from those of a node");
  return *node;
}

std::string_view TextOf(const void* data, std::size_t size) {
  return size == 0 ? "" : std::string_view(static_cast<const char*>(data), size);
}

}  // namespace

// NOLINTBEGIN(readability-identifier-naming): this is C
extern "C" {

int stampede_id() {
  return RunningNode().env().self();
}
int stampede_nodes() {
  return RunningNode().env().nodes();
}
void stampede_send(int to, int type, const void* data, size_t size) {
  RunningNode().Send(to, type, TextOf(data, size), "");
}
void stampede_send_described(int to, int type, const void* data, size_t size,
                             const char* description) {
  RunningNode().Send(to, type, TextOf(data, size), description == nullptr ? "" : description);
}
int64_t stampede_option(const char* name) {
  return RunningNode().Option(name);
}
void stampede_sync(void (*synced)(void*, uint64_t), uint64_t token) {
  RunningNode().Sync(synced, token);
}
void stampede_serve_read(uint64_t index, const void* command, size_t size) {
  RunningNode().ServeRead(index, TextOf(command, size));
}
void stampede_store(const void* data, size_t size) {
  RunningNode().ChangeJournal().Append(std::string(TextOf(data, size)));
}
void stampede_clear_records() {
  RunningNode().ChangeJournal().Clear();
}
void stampede_apply(uint64_t index, const void* command, size_t size) {
  RunningNode().Apply(index, TextOf(command, size));
}
uint64_t stampede_applied() {
  return RunningNode().applied();
}
stampede_bytes stampede_snapshot() {
  const std::string_view snapshot = RunningNode().Snapshot();
  return {snapshot.data(), snapshot.size()};
}
void stampede_restore(const void* snapshot, size_t size) {
  RunningNode().Restore(TextOf(snapshot, size));
}
void stampede_log(const char* text, size_t size) {
  RunningNode().env().Log("{}", std::string(TextOf(text, size)));
}
void stampede_fail(const char* claim, size_t size) {
  RunningNode().Fail(TextOf(claim, size));
}
bool stampede_is_planted(const char* defect) {
  return RunningNode().IsPlanted(defect);
}

// --- Only for the Rust crate ---

bool stampede_is_in_node() {
  return LibraryNode::Running() != nullptr;
}
// For a panic that cannot unwind.
void stampede_abandon() {
  RunningNode().Abandon();
}
bool stampede_logs() {
  return stampede_is_in_node() && RunningNode().env().Logs();
}
// A backtrace reads the program's file.
void stampede_with_real_world(void (*call)(void*), void* argument) {
  const auto simulator = std::exchange(current_simulator, nullptr);
  const stampede::hosted::AllowRealWorld allowed;
  call(argument);
  current_simulator = simulator;
}

}  // extern "C"
// NOLINTEND(readability-identifier-naming)
