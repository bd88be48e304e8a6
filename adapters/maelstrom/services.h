// Maelstrom's services, as its doc/services.md describes them: lin-kv, seq-kv, lww-kv and lin-tso.
//
// seq-kv and lww-kv may show an old state for ever, but no program could converge on such a store.
// So here a write is seen by everybody after a lag. Until then they are as weak as they may be.
//
// But Maelstrom fails a counter that reads seq-kv without changing it, since its one final read may
// be stale. Our final reads repeat, and would give it ever new chances. So while a node serves a
// client, its first requests for a key learn nothing new. A node that changes something, keeps
// asking, or reads in the background does.
#ifndef STAMPEDE_MAELSTROM_SERVICES_H_
#define STAMPEDE_MAELSTROM_SERVICES_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/enum_names.h"
#include "stampede/core/values/time.h"
#include "stampede/external/value.h"

namespace stampede::maelstrom {

enum class Service : std::uint8_t { kLinKv, kSeqKv, kLwwKv, kLinTso };
constexpr auto EnumNames(Service) {
  return Names("lin-kv", "seq-kv", "lww-kv", "lin-tso");
}

// Those of one run.
class Services {
 public:
  struct Request {
    Service service{};
    std::string client;
    std::string_view body;
    LocalTime now;
    Duration lag;
    std::uint64_t entropy = 0;
    bool first_requests_are_stale = false;
  };
  struct Reply {
    std::string body;
    std::string latest = {};  // the key's value, if the reply is based on an older one
  };
  // Nothing if the request is itself a reply.
  std::optional<Reply> Answer(const Request& request);

  // The node gets a request of a client; it answers one.
  void BeginRequest(const std::string& node) { asked_for_client_[node].clear(); }
  void EndRequest(const std::string& node) { asked_for_client_.erase(node); }

 private:
  struct Write {
    external::Value value;
    std::size_t number = 0;  // among all of its store, from 1
    LocalTime stamp;         // of lww-kv
  };
  using Writes = std::vector<Write>;
  struct Store {
    std::map<std::uint64_t, Writes> keys;  // by the digest of the key
    std::vector<LocalTime> times;          // of all writes
    // Of seq-kv, by client: the number of the latest write that it has seen.
    std::map<std::string, std::size_t> seen;
  };

  Reply AnswerOfStore(const Request& request, Store& store);
  static const Write* ChooseWrite(const Request& request, const Writes& writes, bool stays,
                                  Store& store);

  std::map<Service, Store> stores_;
  std::uint64_t timestamps_ = 0;
  std::map<std::string, std::map<std::uint64_t, int>> asked_for_client_;  // by node and key
};

}  // namespace stampede::maelstrom

#endif  // STAMPEDE_MAELSTROM_SERVICES_H_
