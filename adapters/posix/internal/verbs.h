// The operations of a program without a kWorkload: the strings of the key-value store.
#ifndef STAMPEDE_POSIX_INTERNAL_VERBS_H_
#define STAMPEDE_POSIX_INTERNAL_VERBS_H_

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <variant>

#include "stampede/core/effects.h"
#include "stampede/core/values/payload.h"
#include "stampede/posix/client.h"

namespace stampede::posix::internal {

// One of `verbs` on one of two keys. No value is written twice.
Payload DrawOperation(std::span<const std::string_view> verbs, std::uint64_t key,
                      std::uint16_t client, std::uint64_t index);

// The request refers to `operation`.
Request RequestOf(std::uint16_t client, std::uint64_t number, const Payload& operation);

// Makes most cas operations expect the value that any client has seen last at their key.
class CasAim {
 public:
  void Start(const auto& /*cluster*/, std::uint64_t key, bool aims) {
    *this = {};
    key_ = key;
    aims_ = aims;
  }
  void Point(std::uint16_t client, std::uint64_t index, Payload& operation) const;
  template <class P>
  void Learn(std::uint16_t client, const Input<P>& input, const Effects<P>& effects) {
    if (const auto* invoke = std::get_if<Invoke<P>>(&input.event))
      invoked_[client] = invoke->operation;
    for (const auto& item : effects.items()) {
      if (item.kind == EffectKind::kReturn) Answered(client, effects.result(item));
    }
  }

 private:
  void Answered(std::uint16_t client, const std::string& result);

  bool aims_ = false;
  std::uint64_t key_ = 0;
  std::map<std::uint16_t, Payload> invoked_;  // by client: its latest
  std::map<std::string, std::string> seen_;   // by key
};

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_VERBS_H_
