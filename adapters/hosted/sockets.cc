#include "stampede/hosted/sockets.h"

#include <algorithm>

#include "stampede/hosted/env.h"

namespace stampede::hosted {

const internal::Transport::Connection* Stream::connection() const {
  return transport_ == nullptr ? nullptr : transport_->Find(id_);
}

StreamState Stream::state() const {
  return connection() == nullptr ? StreamState::kReset : connection()->state;
}

std::string Stream::Read(std::size_t most) {
  if (connection() == nullptr) return "";
  std::string bytes = connection()->inbox.substr(0, std::min(most, connection()->readable()));
  transport_->Consume(id_, bytes.size());
  return bytes;
}

bool Stream::at_end() const {
  return connection() != nullptr && connection()->ended() && connection()->inbox.empty();
}

std::size_t Stream::Write(std::string_view bytes) {
  return connection() == nullptr ? 0 : transport_->Write(id_, bytes);
}

void Stream::Shutdown() {
  if (connection() != nullptr) transport_->Shutdown(id_);
}

void Stream::Close() {
  if (connection() != nullptr) transport_->Close(id_);
}

void Stream::Reset() {
  if (connection() != nullptr) transport_->Close(id_, /*resets=*/true);
}

Stream Sockets::StreamOf(internal::Transport::Id id) {
  const internal::Transport::Connection& connection = *transport_.Find(id);
  Stream stream;
  stream.transport_ = &transport_;
  stream.id_ = id;
  stream.peer_ = connection.peer.index();
  stream.port_ = connection.head.port;
  stream.was_accepted_ = !connection.head.from_caller;
  return stream;
}

Stream Sockets::Connect(std::uint16_t node, std::uint16_t port) {
  if (node < env_.nodes()) return StreamOf(transport_.Connect(NodeId::Replica(node), port));
  env_.Fail("streams go to nodes that exist");
  return {};
}

void Sockets::SendDatagram(std::uint16_t node, std::uint16_t port, std::string_view bytes) {
  if (node >= env_.nodes()) return env_.Fail("datagrams go to nodes that exist");
  if (bytes.size() > internal::Transport::kLargestDatagram)
    return env_.Fail("a datagram has at most 65,507 bytes");
  transport_.SendDatagram(NodeId::Replica(node), port, 0, bytes);
}

}  // namespace stampede::hosted
