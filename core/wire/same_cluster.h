// Whether two processes have the settings of one cluster. Servers ask it of their peers, and
// `replay` of records.
#ifndef STAMPEDE_CORE_WIRE_SAME_CLUSTER_H_
#define STAMPEDE_CORE_WIRE_SAME_CLUSTER_H_

#include "stampede/core/text/json.h"
#include "stampede/core/wire/record.h"

namespace stampede::internal {

// Gives `values` the keys of `like`, and keeps the values of those that it had.
inline Json WithKeysOf(Json like, const Json& values) {
  if (!like.is_object() || !values.is_object()) return values;
  for (const auto& item : like.items()) {
    if (values.contains(item.key())) item.value() = WithKeysOf(item.value(), values.at(item.key()));
  }
  return like;
}

// The settings of a program with another newest version, as `own` would have to have them. Such a
// program may take other steps, and have more or fewer settings.
inline ClusterSettings InTermsOf(const ClusterSettings& own, ClusterSettings other) {
  other.behaviour = own.behaviour;
  const auto like = ParseJson(own.config);
  const auto values = ParseJson(other.config);
  if (!like.ok() || !values.ok()) return other;
  const Json config = WithKeysOf(*like, *values);
  other.config = config == *like ? own.config : JsonLine(config);
  return other;
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_WIRE_SAME_CLUSTER_H_
