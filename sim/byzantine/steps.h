// What Byzantine replicas do to the effects of a step.
#ifndef STAMPEDE_SIM_BYZANTINE_STEPS_H_
#define STAMPEDE_SIM_BYZANTINE_STEPS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "stampede/core/protocol.h"
#include "stampede/core/values/value_writer.h"
#include "stampede/sim/byzantine/liar.h"
#include "stampede/sim/engine/protocol_facts.h"

namespace stampede::internal {

// Lets `liar` change the messages of a step of `node`, which is Byzantine.
template <class P>
void TellLies(const ByzantineOptions& options, const Context<P>& context, NodeId node,
              const typename P::Replica& replica, std::uint64_t step, Liar& liar,
              Effects<P>& effects) {
  for (const auto& item : effects.items()) {
    if (item.kind != EffectKind::kSend || item.to == context.self) continue;
    typename P::Message& message = effects.message(item);
    const typename P::Message truth = message;
    const auto change = [&](std::optional<std::uint64_t> bits) {
      message = truth;
      if (bits.has_value()) P::Lie(context, replica, item.to, *bits, message);
      return Fingerprint(message);
    };
    const auto write = [&message](ValueWriter& out) { WriteValue(out, message); };
    const std::string told =
        liar.Consider(options, {kFactsOf<P>.vocabulary.messages[truth.index()], node, item.to,
                                Summarize<P>(context, replica).term, step, change, write});
    if (!told.empty()) effects.Log("{}", told);
  }
}

// A message to a replica also goes to its twin. One to the sender itself stays with that instance.
template <class P>
void SendToTwins(const ByzantineOptions& options, std::uint16_t identities, NodeId node,
                 Effects<P>& effects) {
  for (std::size_t i = effects.items().size(); i-- > 0;) {
    const NodeId to = effects.items()[i].to;
    if (effects.items()[i].kind != EffectKind::kSend || to.is_client()) continue;
    if (to == options.IdentityOf(node, identities)) {
      effects.Readdress(i, node);
      continue;
    }
    for (std::size_t twin = 0; twin < options.twins.size(); ++twin) {
      if (options.twins[twin] == to)
        effects.SendCopy(i, NodeId::Replica(static_cast<std::uint16_t>(identities + twin)));
    }
  }
}

template <class P>
void EraseSendsBeyond(std::uint16_t replicas, std::uint16_t clients, Effects<P>& effects) {
  for (std::size_t i = effects.items().size(); i-- > 0;) {
    const auto& item = effects.items()[i];
    if (item.kind == EffectKind::kSend &&
        item.to.index() >= (item.to.is_client() ? clients : replicas))
      effects.Erase(i);
  }
}

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_BYZANTINE_STEPS_H_
