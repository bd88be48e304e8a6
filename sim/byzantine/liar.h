// Liar decides which messages of Byzantine replicas are changed, and how.
//
// A lie belongs to a message's content and link, not to its number. So it survives when the
// shrinker removes other messages, and a retransmission repeats it.
#ifndef STAMPEDE_SIM_BYZANTINE_LIAR_H_
#define STAMPEDE_SIM_BYZANTINE_LIAR_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/core/contract/violation.h"
#include "stampede/core/values/value_writer.h"
#include "stampede/sim/byzantine/options.h"

namespace stampede::internal {

// The fields of the message of this type that `write` writes.
FlatFields FlatFieldsOf(std::string_view type, absl::FunctionRef<void(ValueWriter&)> write);

class Liar {
 public:
  Liar();
  Liar(const Liar&);
  Liar& operator=(const Liar&);
  ~Liar();

  struct Message {
    std::string_view type;
    NodeId from;
    NodeId to;
    std::uint64_t term = 0;  // of the sender
    std::uint64_t step = 0;
    // Restores the message, gives it to the hook if there are bits, and returns its fingerprint.
    absl::FunctionRef<std::uint64_t(std::optional<std::uint64_t> bits)> change;
    absl::FunctionRef<void(ValueWriter&)> write;
  };
  // May change the message. Returns a sentence about the change, or "".
  std::string Consider(const ByzantineOptions& options, const Message& message);

  // The lies that have changed a message in this run.
  std::vector<MessageLie> told() const;
  // The same lies, each for all fields of the last message that it changed. A number that differs
  // only a little is stated as a change, which means the same at another place in the run.
  std::vector<MessageLie> AsChanges() const;
  // The paths in stated lies that name a field which their message type lacks: "Vote.view". A lie
  // is checked against the first message on its link.
  const std::vector<std::string>& unknown_fields() const { return unknown_fields_; }
  // Adds the latest lies to a violation.
  void Explain(Violation& violation) const;

 private:
  struct Told {
    MessageLie lie;
    std::string sentence;
    std::uint64_t step = 0;
    FlatFields truth = {};  // of the last message that it changed
  };

  void CheckFields(const MessageLie& lie, const Message& message);
  std::string Tell(const MessageLie& lie, const Message& message);
  std::string Note(const MessageLie& lie, const FlatFields& truth, const Message& message);
  std::optional<std::uint64_t> DrawBits(std::uint64_t salt, const Message& message,
                                        std::uint64_t content) const;

  std::vector<Told> told_;
  std::set<std::ptrdiff_t> checked_;  // the stated lies whose fields were checked, by index
  std::vector<std::string> unknown_fields_;
  // By hash of a link and a message: the place of its random lie in told_, if it has one.
  std::map<std::uint64_t, std::optional<std::size_t>> decided_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_BYZANTINE_LIAR_H_
