// A stream socket of unix(7) that is not yet connected, or listens. Connections are PipeEnds.
#ifndef STAMPEDE_KERNEL_NET_UNIX_SOCKET_H_
#define STAMPEDE_KERNEL_NET_UNIX_SOCKET_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <string>

#include "stampede/kernel/net/pipe.h"

namespace stampede::kernel {

class UnixSocket final : public PipeEnd {
 public:
  UnixSocket(Process& process, int initial_flags)
      : PipeEnd(process, initial_flags, nullptr, nullptr) {}

  // A name that begins with a null byte is abstract, and has no file.
  Result BindTo(const std::string& path);
  Result ConnectTo(const std::string& path);
  Result Listen();
  // Returns the descriptor of the connection.
  Result Accept(int how);

  bool is_socket() const override { return true; }
  bool is_listening() const override { return listens_; }
  Result Receive(std::span<char> bytes, int how, Endpoint* from) override;
  Result Send(std::string_view bytes, int how, const Endpoint* to) override;
  Result Shutdown(int how) override;
  std::uint32_t Events(std::uint32_t wanted) override;
  Edges edges() override { return listens_ ? Edges{arrivals_, 0} : PipeEnd::edges(); }
  Result Readable() override { return in_ == nullptr ? -EINVAL : PipeEnd::Readable(); }

 private:
  std::uint64_t inode_ = 0;
  bool listens_ = false;
  std::deque<std::shared_ptr<PipeEnd>> waiting_;
  std::uint64_t arrivals_ = 0;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_NET_UNIX_SOCKET_H_
