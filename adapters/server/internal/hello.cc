#include "stampede/node/internal/hello.h"

#include <algorithm>

#include "stampede/core/text/json.h"
#include "stampede/core/text/message_text.h"
#include "stampede/core/wire/frame.h"
#include "stampede/core/wire/same_cluster.h"
#include "stampede/node/options.h"

namespace stampede::internal {
namespace {

// Names the first value that differs.
std::string DifferenceOfJson(const std::string& name, const Json& here, const Json& there) {
  if (here == there) return "";
  if (here.is_object() && there.is_object()) {
    for (const auto& item : here.items()) {
      std::string difference = DifferenceOfJson(name + (name.empty() ? "" : ".") + item.key(),
                                                item.value(), there.value(item.key(), Json()));
      if (!difference.empty()) return difference;
    }
  }
  return name + " is " + Printable(JsonLine(there)) + " there, and " + JsonLine(here) + " here";
}

std::string DifferenceOfSettings(const ClusterSettings& here, const ClusterSettings& there) {
  if (here == there) return "";
  const auto as_json = [](const ClusterSettings& settings) {
    Json json = ToJson(settings);
    if (auto config = ParseJson(settings.config); config.ok()) json["config"] = *config;
    return json;
  };
  const std::string difference = DifferenceOfJson("", as_json(here), as_json(there));
  return difference.empty() ? "its settings differ" : "the cluster's " + difference;
}

// Two processes talk in the lower of their versions.
std::string DifferenceOfVersions(const HostFacts& facts, const Hello& hello,
                                 const Greeting& greeting) {
  const std::uint32_t other = greeting.version.running;
  const std::string both = "the version is " + std::to_string(other) + " there, and " +
                           std::to_string(facts.version) + " here";
  if (other > facts.version + 1 || other + 1 < facts.version)
    return both + "; only neighbouring versions talk";
  if (other < facts.versions.oldest) return both + ", in a program that has dropped the older";
  return DifferenceOfSchemas(facts.schemas[std::min(other, facts.version) - 1].messages,
                             other > facts.version ? hello.schema : greeting.schema);
}

}  // namespace

Hello HelloOf(const HostFacts& facts, const Incarnation& self, std::uint64_t connection) {
  return {facts.cluster, facts.schemas[std::max(facts.version, 2U) - 2].messages, self, connection};
}

std::uint32_t BehaviourFor(const HostFacts& facts, const Hello& hello) {
  const std::uint32_t own = facts.cluster.behaviour, other = hello.cluster.behaviour;
  return other < own && own - other <= facts.earlier_peer_behaviours ? other : own;
}

Greeting GreetingOf(const HostFacts& facts, const Identity& self) {
  return {{facts.version, facts.versions.newest},
          facts.schemas[facts.version - 1].messages,
          self.start,
          self.replaces,
          self.has_booted,
          self.earlier_starts};
}

std::string EncodeGreeting(const Greeting& greeting) {
  return Encoded(greeting) + Encoded(greeting.earlier_starts);
}

std::string WireFrame(std::string_view content) {
  std::string bytes;
  const std::size_t place = BeginFrame(bytes);
  EndFrame(bytes.append(content), place, kWireSalt);
  return bytes;
}

std::string FrameOfHello(const Hello& hello) {
  return WireFrame(std::string(kWireMagic) + Encoded(hello));
}

absl::StatusOr<Hello> ReadHello(std::string_view content) {
  if (!content.starts_with(kWireMagic))
    return absl::InvalidArgumentError("it does not speak version 1 of Stampede's wire format");
  Hello hello;
  if (!DecodeAll(content.substr(kWireMagic.size()), hello) || !IsWellFormed(hello.process))
    return absl::InvalidArgumentError("its handshake is malformed");
  return hello;
}

std::string WhyNotWith(const HostFacts& facts, const std::vector<NodeId>& nodes, const Hello& hello,
                       const Greeting& greeting) {
  ClusterSettings own = facts.cluster;
  own.behaviour = BehaviourFor(facts, hello);
  const bool is_alike = greeting.version.newest == facts.versions.newest;
  std::string why =
      DifferenceOfSettings(own, is_alike ? hello.cluster : InTermsOf(own, hello.cluster));
  if (why.empty()) why = DifferenceOfVersions(facts, hello, greeting);
  for (const NodeId node : hello.process.nodes) {
    if (!why.empty()) break;
    if (node.index() >= (node.is_client() ? own.clients : own.replicas)) {
      why = "the cluster has no " + node.ToString();
    } else if (std::ranges::binary_search(nodes, node)) {
      why = "both processes run " + node.ToString();
    }
  }
  return why.empty() ? "" : Printable(ShowNodes(hello.process.nodes)) + " does not fit: " + why;
}

std::string DifferenceOfSchemas(const std::vector<WireType>& here,
                                const std::vector<WireType>& there) {
  const auto [own, other] = std::mismatch(here.begin(), here.end(), there.begin(), there.end());
  if (own == here.end() && other == there.end()) return "";
  if (own == here.end()) return "the type " + Printable(other->name) + " is unknown here";
  if (other == there.end()) return "the type " + own->name + " is unknown there";
  return "the type " + own->name + " is " + Printable(other->form) + " there, and " + own->form +
         " here";
}

std::string Printable(std::string_view text) {
  return AsAscii(std::string(text.substr(0, 1000)));
}

}  // namespace stampede::internal
