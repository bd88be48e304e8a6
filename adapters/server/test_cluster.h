// The processes of a cluster as objects of one test, with real sockets on loopback and real files.
#ifndef STAMPEDE_NODE_TEST_CLUSTER_H_
#define STAMPEDE_NODE_TEST_CLUSTER_H_

#include <algorithm>
#include <asio/io_context.hpp>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <unistd.h>
#include <vector>

#include "gtest/gtest.h"
#include "stampede/node/internal/files.h"
#include "stampede/node/listen.h"
#include "stampede/node/server.h"
#include "tests/paths.h"

namespace stampede {

inline std::string BytesOfFile(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}
inline void OverwriteFile(const std::string& path, const std::string& bytes) {
  std::ofstream(path, std::ios::binary) << bytes;
}
inline std::string StoredSample(const std::string& name) {
  return InTree("/tests/data/serving/") + name;
}

class ScratchFolder {
 public:
  ScratchFolder() { EXPECT_NE(::mkdtemp(path_.data()), nullptr); }
  ScratchFolder(const ScratchFolder&) = delete;
  ScratchFolder& operator=(const ScratchFolder&) = delete;
  ~ScratchFolder() { std::filesystem::remove_all(path_); }
  std::string operator/(const std::string& name) const { return path_ + "/" + name; }

 private:
  std::string path_ = testing::TempDir() + "serving-" + std::string(6, 'X');
};

// Below the ports of outgoing connections, so that it is still free after a restart.
inline std::string UnusedPort() {
  static std::uint64_t port = *internal::RandomBits();
  asio::io_context loop;
  while (true) {
    asio::ip::tcp::acceptor probe(loop);
    std::string text = std::to_string(10'000 + ++port % 20'000);
    if (ListenAt(loop, text, probe).ok()) return text;
  }
}

// Process i runs replica i. The one after the last replica runs c0, and r0's also runs c1.
template <class P>
class TestCluster {
 public:
  explicit TestCluster(std::size_t replicas) : servers_(replicas + 1) {
    options.peers.resize(replicas);
    for (std::string& peer : options.peers) peer = UnusedPort();
    options.clients = 2;
    options.record = folder / "records";
    options.reconnect = Milliseconds(2);
    options.preallocate = 256;
    options.quiet = true;
  }

  ServerOptions OptionsOf(std::size_t process) const {
    ServerOptions own = options;
    own.nodes = {process == options.peers.size()
                     ? NodeId::Client(0)
                     : NodeId::Replica(static_cast<std::uint16_t>(process))};
    own.data = folder / own.nodes[0].ToString();
    if (process == 0) own.nodes.push_back(NodeId::Client(1));
    return own;
  }
  absl::Status Start(std::size_t process) {
    auto server = Server<P>::Start(OptionsOf(process));
    if (!server.ok()) return server.status();
    servers_[process] = *std::move(server);
    return absl::OkStatus();
  }
  // Returns when each process has booted or stopped.
  void StartAll() {
    for (std::size_t i = 0; i < servers_.size(); ++i) {
      if (servers_[i] == nullptr) {
        ASSERT_EQ(Start(i), absl::OkStatus());
      }
    }
    ASSERT_TRUE(RunUntil([this] {
      return std::ranges::all_of(
          servers_, [](const auto& one) { return one->has_booted() || one->loop().stopped(); });
    }));
  }
  // What it has not synced or sent is lost.
  void Kill(std::size_t process) { servers_[process].reset(); }
  void KillAll() {
    for (auto& server : servers_) server.reset();
  }
  Server<P>& operator[](std::size_t process) { return *servers_[process]; }
  Server<P>& client() { return *servers_.back(); }

  // One handler at a time, so that a kill may fall between a step and its turn. False after 20 s.
  bool RunUntil(const std::function<bool()>& done) {
    const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(20);
    while (!done()) {
      if (std::chrono::steady_clock::now() > end) return false;
      std::size_t handled = 0;
      for (auto& server : servers_) handled += server ? server->loop().poll_one() : 0;
      if (handled == 0) ::usleep(200);
    }
    return true;
  }
  void RunRounds(std::uint64_t rounds) {
    RunUntil([&rounds] { return rounds-- == 0; });
  }
  absl::StatusOr<ResultOf<P>> Call(const OperationOf<P>& operation) {
    const auto answer = std::make_shared<std::optional<absl::StatusOr<ResultOf<P>>>>();
    const absl::Status status = client().Invoke(operation, [answer](auto got) { *answer = got; });
    if (!status.ok()) return status;
    if (RunUntil([&answer] { return answer->has_value(); })) return **answer;
    return absl::DeadlineExceededError("no answer");
  }

  ScratchFolder folder;
  ServerOptions options;  // of processes that are started later

 private:
  std::vector<std::unique_ptr<Server<P>>> servers_;
};

}  // namespace stampede

#endif  // STAMPEDE_NODE_TEST_CLUSTER_H_
