// The operations of a type that is decided by rules (direct_rules.h), and never by a search.
#ifndef STAMPEDE_HISTORIES_MODELS_DIRECT_CALLS_H_
#define STAMPEDE_HISTORIES_MODELS_DIRECT_CALLS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "stampede/histories/models/own_calls.h"

namespace stampede::linearizability {

struct DirectFinding {
  std::optional<std::uint32_t> violation;  // the first answer that no order explains
  std::string why;
  bool is_exact = true;  // false if a violation may have been missed
};

class DirectCalls : public OwnCalls {
 public:
  using OwnCalls::OwnCalls;

  // Null unless the history is of such a type.
  static const DirectCalls* Of(const History& history) {
    return dynamic_cast<const DirectCalls*>(history.own.get());
  }

  // Decides one object.
  virtual DirectFinding Decide(const std::vector<ObjectCall>& calls) const = 0;
  std::unique_ptr<OfflineModel> NewModel(const std::vector<ObjectCall>&) const final {
    return nullptr;
  }
};

}  // namespace stampede::linearizability

#endif  // STAMPEDE_HISTORIES_MODELS_DIRECT_CALLS_H_
