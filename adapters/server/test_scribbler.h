// A protocol for tests of the server. Its steps draw their effects at random, of every kind, and
// depend on all earlier inputs. Files in tests/data/serving are of it: keep its types and steps.
#ifndef STAMPEDE_NODE_TEST_SCRIBBLER_H_
#define STAMPEDE_NODE_TEST_SCRIBBLER_H_

#include <array>
#include <bit>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "stampede/core/disk.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/protocol.h"

namespace stampede {

struct Scribbler {
  struct Note {
    double weight = 0;
    std::optional<NodeId> about;
    std::vector<Note> inside;
    std::array<std::int8_t, 2> pair{};
    STAMPEDE_FIELDS(Note, weight, about, inside, pair)
  };
  struct Ask {
    OperationNumber number;
    std::string text;
    STAMPEDE_FIELDS(Ask, number, text)
  };
  using Message = std::variant<Note, Ask>;
  struct Tick {
    std::uint8_t which = 0;
    STAMPEDE_FIELDS(Tick, which)
  };
  using Timer = std::variant<Tick>;
  struct Config {
    Duration pace = Milliseconds(2);
    STAMPEDE_FIELDS(Config, pace)
  };
  struct Durable {
    SharedMap<std::uint8_t, std::string> table;
    std::map<int, float> plain;
    std::set<int> members;
    DiskLog<std::uint64_t> journal;
    std::vector<bool> flags;
    std::uint64_t epoch = 0;
    STAMPEDE_FIELDS(Durable, table, plain, members, journal, flags, epoch)
  };
  struct Replica {
    std::uint64_t seen = 0;
    Durable draft;  // what it writes when it writes all
    std::set<OperationNumber> open;
    STAMPEDE_FIELDS(Replica, seen, draft, open)
  };
  struct Client : Replica {};
  using Operation = std::string;
  using Result = std::uint64_t;
  static constexpr std::uint16_t kMostOutstanding = 3;
  [[gnu::noinline]] static void Recurse(const volatile char* outer) {
    const volatile char inner[256] = {};
    if (is_fragile) Recurse(inner);
    if (outer != nullptr) static_cast<void>(*outer + 0);
  }
  static inline bool is_fragile = false;
  static inline bool aborts_at_once = false;
  static inline bool fails_at_once = false;

  static Operation DrawOperation(const Cluster<Scribbler>&, std::uint64_t, std::uint16_t,
                                 std::uint64_t) {
    return "";
  }

  static void Step(const Context<Scribbler>& context, Replica& self, const Input<Scribbler>& input,
                   Effects<Scribbler>& out) {
    if (aborts_at_once) std::abort();
    out.Assert(!fails_at_once, "steps work");
    self.seen = Mix(self.seen, Fingerprint(input));
    if (const auto* boot = std::get_if<Boot<Scribbler>>(&input.event)) self.draft = boot->disk;
    if (const auto* invoke = std::get_if<Invoke<Scribbler>>(&input.event)) {
      if (invoke->operation == "abort" && is_fragile) std::abort();
      if (invoke->operation == "exit" && is_fragile) std::exit(1);  // NOLINT(concurrency-mt-unsafe)
      if (invoke->operation == "overflow" && is_fragile) Recurse(nullptr);
      out.Assert(invoke->operation != "fail", "no operation says fail");
      self.open.insert(invoke->number);
      out.Send(NodeId::Replica(0), Ask{invoke->number, invoke->operation});
    }
    const bool is_due = input.event.index() == 0 || input.event.index() == 2;  // boot or timer
    if (is_due) out.SetTimer(Tick{0}, context.config.pace);
    for (std::uint64_t i = Below(self.seen, is_due ? 12 : 4); i > 0; --i)
      Scribble(context, self, Draw(self.seen, i), out);
  }

  static void Scribble(const Context<Scribbler>& context, Replica& self, std::uint64_t bits,
                       Effects<Scribbler>& out) {
    const auto below = [bits](std::uint64_t name, std::uint64_t count) {
      return static_cast<std::uint8_t>(Below(Draw(bits, name), count));
    };
    const NodeId to = below(1, 3) == 0 ? NodeId::Client(below(2, context.clients))
                                       : NodeId::Replica(below(2, context.replicas));
    const Note note{std::bit_cast<double>(bits), to, std::vector<Note>(below(3, 3)), {-128, 127}};
    const Tick tick{static_cast<std::uint8_t>(1 + below(4, 3))};
    switch (below(0, 12)) {
      case 0:
      case 1: return out.Send(to, note);
      case 2: return out.SendNow(to, note);
      case 3: return out.SetTimer(tick, context.config.pace * (1 + below(5, 3)));
      case 4: return out.CancelTimer(tick);
      case 5:
      case 6: return out.Sync(SyncToken(bits));
      case 7: {
        if (self.open.empty()) return;
        const OperationNumber number = self.open.extract(self.open.begin()).value();
        return below(5, 8) == 0 ? out.GiveUp(number) : out.Return(number, bits);
      }
      default: return Write(self.draft, Draw(bits, 6), out);
    }
  }

  static void Write(Durable& draft, std::uint64_t bits, Effects<Scribbler>& out) {
    const auto key = static_cast<std::uint8_t>(bits % 5);
    const std::uint64_t held = draft.journal.size() - draft.journal.dropped();
    const std::uint64_t place = draft.journal.dropped() + Below(Draw(bits, 1), held + 1);
    switch (Below(Draw(bits, 0), 18)) {
      case 0: return out.Put(&Durable::table, key, std::to_string(bits));
      case 1: return out.Erase(&Durable::table, key);
      case 2: return out.Put(&Durable::plain, -key, -0.0F);
      case 3: return out.Erase(&Durable::members, key);
      case 4: return out.Set(&Durable::epoch, bits);
      case 5: return out.Set(&Durable::journal, draft.journal);
      case 6: return out.Append(&Durable::journal, bits);
      case 7: return out.Truncate(&Durable::journal, place);
      case 8: return out.DropFirst(&Durable::journal, place);
      case 9: draft.table.Put(key, std::string(key, '\xFF')); break;
      case 10: draft.table.Erase(key); break;
      case 11: draft.members.insert(key); break;
      case 12: draft.plain[-key] = 0.0F; break;
      case 13: draft.flags.resize(key, bits % 2 == 0); break;
      case 14: draft.journal.Truncate(place); break;
      case 15: draft.journal.DropFirst(place); break;
      default:
        for (std::uint64_t i = 0; i < bits % 8; ++i) draft.journal.Append(bits + i);
    }
    out.Write(draft);
  }
};

}  // namespace stampede

#endif  // STAMPEDE_NODE_TEST_SCRIBBLER_H_
