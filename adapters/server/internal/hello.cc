#include "stampede/node/internal/hello.h"

#include <algorithm>
#include <functional>

#include "stampede/core/internal/message_text.h"
#include "stampede/core/json.h"
#include "stampede/core/wire/frame.h"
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

}  // namespace

std::string FrameOfHello(const Hello& hello) {
  std::string bytes;
  const std::size_t place = BeginFrame(bytes);
  bytes += kWireMagic;
  WireWriter out(bytes);
  Encode(out, hello);
  EndFrame(bytes, place, kWireSalt);
  return bytes;
}

absl::StatusOr<Hello> ReadHello(std::string_view content, const Hello& own) {
  if (!content.starts_with(kWireMagic))
    return absl::InvalidArgumentError("it does not speak version 1 of Stampede's wire format");
  Hello hello;
  const std::vector<NodeId>& nodes = hello.process.nodes;
  if (!DecodeAll(content.substr(kWireMagic.size()), hello) || nodes.empty() ||
      std::adjacent_find(nodes.begin(), nodes.end(), std::greater_equal<>()) != nodes.end()) {
    return absl::InvalidArgumentError("its hello is malformed");
  }
  std::string why = DifferenceOfSettings(own.cluster, hello.cluster);
  if (why.empty()) why = DifferenceOfSchemas(own.schema, hello.schema);
  for (std::size_t i = 0; i < nodes.size() && why.empty(); ++i) {
    if (nodes[i].index() >= (nodes[i].is_client() ? own.cluster.clients : own.cluster.replicas)) {
      why = "the cluster has no " + nodes[i].ToString();
    } else if (std::ranges::binary_search(own.process.nodes, nodes[i])) {
      why = "both processes run " + nodes[i].ToString();
    }
  }
  if (why.empty()) return hello;
  return absl::FailedPreconditionError(Printable(ShowNodes(nodes)) + " does not fit: " + why);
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
