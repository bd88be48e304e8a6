#include "stampede/node/options.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_split.h"
#include "stampede/core/text/number_text.h"
#include "stampede/core/text/suggest.h"
#include "stampede/core/text/time_text.h"

namespace stampede {
namespace {

// As many as a run can have: a record of more could not be replayed.
constexpr std::size_t kMostServedReplicas = 64;
constexpr std::size_t kMostServedClients = 1000;

absl::Status IsNot(std::string_view text, std::string_view what) {
  return absl::InvalidArgumentError(
      std::string("'").append(text.substr(0, 64)).append("' is not ").append(what));
}

absl::Status AddNodes(std::string_view text, std::vector<NodeId>& nodes) {
  const std::vector<std::string> words = absl::StrSplit(std::string(text), ',');
  for (const std::string& word : words) {
    const std::size_t dash = word.find('-');
    const auto first = NodeId::Parse(word.substr(0, dash));
    const auto last = dash == std::string::npos ? first : NodeId::Parse(word.substr(dash + 1));
    if (!first || !last || *last < *first || first->is_client() != last->is_client())
      return IsNot(word, "a node such as r0 or c5, or a range such as c0-c63");
    for (unsigned code = first->code(); code <= last->code(); ++code)
      nodes.push_back(NodeId::FromCode(static_cast<std::uint16_t>(code)));
  }
  return absl::OkStatus();
}

// A flag whose value is NAME=VALUE.
template <class Add>
Flag PairFlag(std::string_view name, std::string_view value, std::string_view help, Add add) {
  return {name, value, help, [value, add](std::string_view text) {
            const std::size_t equals = text.find('=');
            if (equals == std::string_view::npos) return IsNot(text, value);
            return add(std::string(text.substr(0, equals)), text.substr(equals + 1));
          }};
}

Flag SwitchFlag(std::string_view name, std::string_view help, bool& field, bool value) {
  return {name, "", help, [&field, value](std::string_view) {
            field = value;
            return absl::OkStatus();
          }};
}

absl::Status CheckRange(std::string_view flag, std::uint64_t value, std::uint64_t least,
                        std::uint64_t most) {
  if (least <= value && value <= most) return absl::OkStatus();
  return absl::InvalidArgumentError(std::string(flag) + ": " + std::to_string(least) + " to " +
                                    std::to_string(most) + ", not " + std::to_string(value));
}

absl::Status OfFlag(std::string_view flag, const absl::Status& status) {
  if (status.ok()) return status;
  return absl::InvalidArgumentError(std::string(flag) + ": " + std::string(status.message()));
}

absl::Status ValidateNodes(const ServerOptions& options) {
  std::vector<NodeId> nodes = options.nodes;
  std::sort(nodes.begin(), nodes.end());
  if (nodes.empty())
    return absl::InvalidArgumentError("which nodes does this process run? r0, say");
  if (const auto twice = std::adjacent_find(nodes.begin(), nodes.end()); twice != nodes.end())
    return absl::InvalidArgumentError(twice->ToString() + " is named twice");
  if (nodes.size() > 1 && !nodes[1].is_client())
    return absl::InvalidArgumentError("a process runs one replica at most");
  for (const NodeId node : nodes) {
    const std::uint64_t count = node.is_client() ? options.clients : options.peers.size();
    if (node.index() < count) continue;
    return absl::InvalidArgumentError("there is no " + node.ToString() + " among " +
                                      std::to_string(count) +
                                      (node.is_client() ? " --clients" : " --peers"));
  }
  return absl::OkStatus();
}

// Also with 0 it is the operator's word on the incarnation, which needs no majority.
Flag FirstIncarnationFlag(ServerOptions& options) {
  Flag flag = NumberFlag("--first-incarnation", "N",
                         "Boot at once after losing --data: its last boot number plus one",
                         options.first_incarnation);
  flag.set = [&options, set = flag.set](std::string_view text) {
    options.boots_at_once = true;
    return set(text);
  };
  return flag;
}

// In the options, 0 stands for the newest version. Whoever types it does not want an upgrade.
Flag AsVersionFlag(ServerOptions& options) {
  Flag flag = NumberFlag("--as-version", "N", "Run as this version of the protocol (the newest)",
                         options.version);
  flag.set = [&options, set = flag.set](std::string_view text) {
    if (auto status = set(text); !status.ok() || options.version > 0) return status;
    return IsNot(text, "a version: they count from 1");
  };
  return flag;
}

}  // namespace

Flag TextFlag(std::string_view name, std::string_view value, std::string_view help,
              std::string& text) {
  return {name, value, help, [&text](std::string_view given) {
            text = given;
            return given.empty() ? absl::InvalidArgumentError("it is empty") : absl::OkStatus();
          }};
}

Flag NumberFlag(std::string_view name, std::string_view value, std::string_view help,
                std::uint64_t& number) {
  return {name, value, help, [&number](std::string_view text) {
            const std::size_t unit =
                text.empty() ? text.npos : std::string_view("kmg").find(text.back());
            const std::size_t shift = unit == text.npos ? 0 : 10 * (unit + 1);
            const auto parsed = internal::ParseNumber<std::uint64_t>(
                text.substr(0, text.size() - (shift == 0 ? 0 : 1)));
            if (!parsed || *parsed << shift >> shift != *parsed)
              return IsNot(text, "a number such as 100, 64k, 8m or 1g");
            number = *parsed << shift;
            return absl::OkStatus();
          }};
}

Flag DurationFlag(std::string_view name, std::string_view help, Duration& span) {
  return {name, "TIME", help, [&span](std::string_view text) {
            const auto parsed = ParseDuration(text);
            if (!parsed) return IsNot(text, "a duration such as 50ms, 2s or 3h");
            span = *parsed;
            return absl::OkStatus();
          }};
}

std::vector<Flag> FlagsOf(ServerOptions& options) {
  return {
      {"--id", "NODES", "What this process runs: r0, or c5, or r0,c0-c63",
       [&options](std::string_view text) { return AddNodes(text, options.nodes); }},
      {"--peers", "LIST", "[HOST:]PORT of r0, r1, ...; without HOST on loopback (7100,7101,7102)",
       [&options](std::string_view text) {
         options.peers = absl::StrSplit(std::string(text), ',');
         return absl::OkStatus();
       }},
      TextFlag("--data", "DIR", "The directory of the log (data/ and the first node)",
               options.data),
      TextFlag("--record", "DIR", "Keep the inputs of all steps there, for `replay`",
               options.record),
      NumberFlag("--record-limit", "BYTES", "Stop recording at this size, of all starts (1g)",
                 options.record_limit),
      PairFlag("--set", "NAME=VALUE", "A setting of the protocol",
               [&options](std::string name, std::string_view value) {
                 options.settings.emplace_back(std::move(name), value);
                 return absl::OkStatus();
               }),
      {"--knob", "NAME", "Switch a knob of the protocol on",
       [&options](std::string_view text) {
         options.knobs.emplace_back(text);
         return absl::OkStatus();
       }},
      PairFlag("--group", "NAME=SIZE", "The size of a group, or of those of a role",
               [&options](std::string name, std::string_view value) {
                 const auto size = internal::ParseNumber<std::uint64_t>(value);
                 if (!size) return IsNot(value, "a number");
                 options.groups.emplace_back(std::move(name), *size);
                 return absl::OkStatus();
               }),
      NumberFlag("--clients", "N", "How many clients the cluster has, in all processes (256)",
                 options.clients),
      TextFlag("--cluster", "NAME", "Peers of another name are refused (default)", options.cluster),
      TextFlag("--listen", "ADDRESS", "Where the replica listens (its address in --peers)",
               options.listen),
      FirstIncarnationFlag(options),
      AsVersionFlag(options),
      SwitchFlag("--no-sync", "Unsafe: a power failure loses acknowledged writes", options.sync,
                 false),
      NumberFlag("--preallocate", "BYTES", "The log grows by so much at a time (1m)",
                 options.preallocate),
      NumberFlag("--compact-after", "BYTES",
                 "Write the log anew after this many bytes of changes (8m)", options.compact_after),
      NumberFlag("--frame-limit", "BYTES", "The longest message (64m)", options.frame_limit),
      NumberFlag("--queue-limit", "BYTES", "What may wait for one connection (16m)",
                 options.queue_limit),
      NumberFlag("--read-buffer", "BYTES", "What is read from a connection at a time (64k)",
                 options.read_buffer),
      DurationFlag("--reconnect", "The pause between attempts to connect (50ms)",
                   options.reconnect),
      DurationFlag("--patience", "Close a connection that is silent for so long (4s)",
                   options.patience),
      SwitchFlag("--quiet", "Do not report connections on standard error", options.quiet, true),
  };
}

absl::Status ParseFlags(int argc, const char* const* argv, std::span<const Flag> flags) {
  for (int i = 1; i < argc; ++i) {
    const std::string_view word = argv[i];
    if (word == "--help" || word == "-h") return absl::CancelledError();
    const std::string_view name = word.substr(0, word.find('='));
    const auto flag = std::ranges::find(flags, name, &Flag::name);
    if (flag == flags.end()) {
      std::vector<std::string_view> names;
      for (const Flag& known : flags) names.push_back(known.name);
      return absl::InvalidArgumentError("there is no flag " + std::string(name.substr(0, 64)) +
                                        Suggestion(name, names));
    }
    std::string_view value;
    if (name.size() < word.size()) {
      if (flag->value.empty()) return OfFlag(name, absl::InvalidArgumentError("it takes no value"));
      value = word.substr(name.size() + 1);
    } else if (!flag->value.empty()) {
      if (++i == argc) return OfFlag(name, absl::InvalidArgumentError("its value is missing"));
      value = argv[i];
    }
    if (auto status = flag->set(value); !status.ok()) return OfFlag(name, status);
  }
  return absl::OkStatus();
}

std::string ShowFlags(std::span<const Flag> flags) {
  constexpr std::size_t kColumn = 26;
  std::string text;
  for (const Flag& flag : flags) {
    std::string line = std::string("  ").append(flag.name).append(" ").append(flag.value);
    line.resize(std::max(kColumn, line.size() + 1), ' ');
    text.append(line).append(flag.help).append("\n");
  }
  return text;
}

absl::StatusOr<Address> ParseAddress(std::string_view text) {
  const std::size_t colon = text.rfind(':');
  std::string_view host = colon == text.npos ? "127.0.0.1" : text.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  const auto port = internal::ParseNumber<std::uint64_t>(text.substr(colon + 1));
  if (host.empty() || !port || *port == 0 || *port > 0xFFFF)
    return IsNot(text, "an address such as 10.0.0.1:7100, or a port");
  return Address{std::string(host), static_cast<std::uint16_t>(*port)};
}

std::string ShowNodes(std::span<const NodeId> nodes) {
  std::string text;
  for (std::size_t first = 0, last = 0; first < nodes.size(); first = ++last) {
    while (last + 1 < nodes.size() && nodes[last + 1].code() == nodes[last].code() + 1) ++last;
    text.append(text.empty() ? "" : ",").append(nodes[first].ToString());
    if (last > first) text.append("-").append(nodes[last].ToString());
  }
  return text;
}

absl::Status ValidateOptions(const ServerOptions& options) {
  constexpr std::uint64_t kGigabyte = 1 << 30;
  absl::Status status = CheckRange("--peers", options.peers.size(), 1, kMostServedReplicas);
  status.Update(CheckRange("--clients", options.clients, 0, kMostServedClients));
  status.Update(OfFlag("--id", ValidateNodes(options)));
  for (const std::string& peer : options.peers)
    status.Update(OfFlag("--peers", ParseAddress(peer).status()));
  if (!options.listen.empty())
    status.Update(OfFlag("--listen", ParseAddress(options.listen).status()));
  status.Update(CheckRange("--first-incarnation", options.first_incarnation, 0, kGigabyte));
  status.Update(CheckRange("--preallocate", options.preallocate, 0, kGigabyte));
  status.Update(CheckRange("--frame-limit", options.frame_limit, 64, 2 * kGigabyte));
  status.Update(CheckRange("--queue-limit", options.queue_limit, 64, 64 * kGigabyte));
  status.Update(CheckRange("--read-buffer", options.read_buffer, 16, kGigabyte));
  if (options.reconnect < Milliseconds(1) || options.patience < Milliseconds(1))
    status.Update(absl::InvalidArgumentError("--reconnect and --patience: at least 1ms"));
  return status;
}

}  // namespace stampede
