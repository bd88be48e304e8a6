// What was due in a run, and what was skipped and why. A run returns its notes in its outcome, a
// hunt adds them up and stores them, and replay/internal/caveat_table.cc turns them into caveats.
#ifndef STAMPEDE_SIM_RUN_NOTES_H_
#define STAMPEDE_SIM_RUN_NOTES_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/contract/guarantees.h"
#include "stampede/core/fields.h"

namespace stampede::internal {

// Defined in caveat_kind.h, so that a new kind does not recompile every protocol.
enum class CaveatKind : std::uint8_t;

struct RunNote {
  std::string kind;            // the name of a CaveatKind
  std::string subject;         // such as an assertion, a system call or a node
  std::uint64_t due = 0;       // runs in which the note applied
  std::uint64_t met = 0;       // those of them in which the subject happened or was checked
  std::uint64_t run_seed = 0;  // the highest among the others
  STAMPEDE_FIELDS(RunNote, kind, subject, due, met, run_seed)
};

struct RunNotes {
  static constexpr std::size_t kMaxSubjectSize = 200;
  // Further subjects share one note for each kind.
  static constexpr std::size_t kMaxNotes = 4'000;

  std::vector<RunNote> all = {};  // sorted by kind and subject
  STAMPEDE_FIELDS(RunNotes, all)

  // For the notes of one run. A subject that was met once stays met.
  void Note(CaveatKind kind, std::string_view subject = "", bool is_met = false);
  // Adds the notes of other runs, or other notes of the same run.
  void Add(const RunNotes& other);
  std::span<const RunNote> Of(CaveatKind kind) const;
  bool Has(CaveatKind kind) const { return !Of(kind).empty(); }
  Guarantees UndeclaredViolations() const;
};

// Why a violation is not blamed on the code under test.
struct Excuse {
  CaveatKind kind;
  std::string subject;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_RUN_NOTES_H_
