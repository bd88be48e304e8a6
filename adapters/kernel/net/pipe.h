// Pipes, and the pairs of sockets that are made of two.
#ifndef STAMPEDE_KERNEL_NET_PIPE_H_
#define STAMPEDE_KERNEL_NET_PIPE_H_

#include <cstdint>
#include <memory>
#include <string>

#include "stampede/kernel/net/socket.h"

namespace stampede::kernel {

struct Pipe {
  static constexpr std::size_t kCapacity = 65'536;

  std::string bytes;
  bool is_read = true;  // whether an end that reads is open
  bool is_written = true;
  bool was_reset = false;  // the socket that writes to it was closed with bytes to read
  Description::Edges edges;
};

// With `in` and `out` it is a socket of socketpair(2). The end of a pipe has only one of them.
class PipeEnd : public Socket {
 public:
  PipeEnd(Process& process, int initial_flags, std::shared_ptr<Pipe> in, std::shared_ptr<Pipe> out)
      : Socket(process, initial_flags, SOCK_STREAM), in_(std::move(in)), out_(std::move(out)) {}
  ~PipeEnd() override;

  virtual bool is_socket() const { return in_ != nullptr && out_ != nullptr; }
  int family() const override { return AF_UNIX; }

  Result Receive(std::span<char> bytes, int how, Endpoint* from) override;
  Result Send(std::string_view bytes, int how, const Endpoint* to) override;
  Result Shutdown(int how) override;
  int TakeError() override;
  std::optional<Endpoint> peer() const override {
    return in_ == nullptr ? std::nullopt : std::optional(Endpoint());
  }
  std::uint32_t Events(std::uint32_t wanted) override;
  Edges edges() override {
    return {in_ == nullptr ? 0 : in_->edges.in, out_ == nullptr ? 0 : out_->edges.out};
  }
  Result Readable() override { return std::ssize((in_ != nullptr ? in_ : out_)->bytes); }
  void Stat(struct stat& status) const override {
    status.st_mode = (is_socket() ? S_IFSOCK : S_IFIFO) | 0600;
  }

  std::string name;  // of a socket that is bound

 protected:
  std::shared_ptr<Pipe> in_;
  std::shared_ptr<Pipe> out_;
};

// Gives both descriptions a descriptor, or neither.
Result OpenBoth(Process& process, std::shared_ptr<Description> first,
                std::shared_ptr<Description> second, bool closes_on_exec, int* numbers);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_NET_PIPE_H_
