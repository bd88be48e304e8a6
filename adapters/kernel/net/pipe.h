// Pipes, with and without a name: pipe(7), fifo(7).
#ifndef STAMPEDE_KERNEL_NET_PIPE_H_
#define STAMPEDE_KERNEL_NET_PIPE_H_

#include <cstdint>
#include <memory>
#include <string>

#include "stampede/kernel/description.h"

namespace stampede::kernel {

struct Pipe {
  std::uint64_t inode = 0;
  bool is_named = false;  // the inode is one of the disk
  std::string bytes = {};
  // The ends that are open. Whoever uses the bytes without a description counts himself.
  int readers = 0;
  int writers = 0;
  // How many ends of each kind were ever opened.
  int all_readers = 0;
  int all_writers = 0;
  Description::Edges edges = {};
  std::size_t capacity = 65'536;
};

// The flags say which end it is. That of a named pipe may be both.
class PipeEnd final : public Description {
 public:
  PipeEnd(Process& process, int initial_flags, std::shared_ptr<Pipe> of);
  ~PipeEnd() override;

  Result Read(std::span<char> bytes) override;
  Result Write(std::string_view bytes) override;
  std::uint32_t Events(std::uint32_t wanted) override;
  Edges edges() override {
    return {may_read() ? pipe->edges.in : 0, may_write() ? pipe->edges.out : 0};
  }
  Result Readable() override { return std::ssize(pipe->bytes); }
  void Stat(struct stat& status) const override;
  std::shared_ptr<Description> OpenAgain(int how) override {
    return std::make_shared<PipeEnd>(process_, how, pipe);
  }

  const std::shared_ptr<Pipe> pipe;

 private:
  // A named pipe hangs up only on a reader that has met a writer.
  const int earlier_writers_;
};

// Waits for the other end, as the flags say.
Result OpenNamedPipe(Process& process, std::uint64_t inode, int flags, bool closes_on_exec);

// Gives both descriptions a descriptor, or neither.
Result OpenBoth(Process& process, std::shared_ptr<Description> first,
                std::shared_ptr<Description> second, bool closes_on_exec, int* numbers);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_NET_PIPE_H_
