// What a Byzantine replica may do to its messages. It changes anything, but signs only as itself.
// So a change to what another node has signed breaks that signature.
#include "pbft.h"
#include "stampede/core/lies/change_one_field.h"

namespace pbft {
namespace {

using stampede::ChangeOneField;

void Change(auto& message, std::uint64_t bits) {
  ChangeOneField(message, bits);
}

void Change(Prepare& vote, std::uint64_t bits) {
  ChangeOneField(std::tie(vote.view, vote.seq, vote.digest), bits);
  vote = Sign(vote);
}

void Change(PrePrepare& message, std::uint64_t bits) {
  ChangeOneField(std::tie(message.vote.view, message.vote.seq, message.request.add), bits);
  message.vote.digest = message.request.digest();
  message.vote = Sign(message.vote);
}

void Change(ViewChange& message, std::uint64_t bits) {
  if (bits % 2 == 0 || message.prepared.empty()) {
    ChangeOneField(std::tie(message.view, message.prepared), bits);
  } else {  // it claims that its latest request was prepared later, and at another place
    Certificate& latest = message.prepared.back();
    ++latest.view;
    ChangeOneField(latest.seq, bits);
  }
  message = Sign(message);
}

}  // namespace
}  // namespace pbft

void Pbft::Lie(const Context&, const Replica&, pbft::NodeId, std::uint64_t bits, Message& message) {
  std::visit([bits](auto& one) { pbft::Change(one, bits); }, message);
}
