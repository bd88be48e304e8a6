// Built-in models that are implemented through the interface for users' models (own_model.h).
#ifndef STAMPEDE_HISTORIES_SHIPPED_TYPES_H_
#define STAMPEDE_HISTORIES_SHIPPED_TYPES_H_

#include <string_view>
#include <vector>

#include "stampede/histories/own_model.h"

namespace stampede {

// A model and its human-readable description.
struct ShippedType {
  OwnType type;
  std::string_view what;
};
const std::vector<ShippedType>& ShippedTypes();

// The shipped type called `name`, or null.
const OwnType* FindShippedType(std::string_view name);

// The name of the key-value store whose puts are conditional on a version.
inline constexpr std::string_view kVersionedStore = "versioned-kv";

// The names of all models: those of ModelKind and the shipped types.
std::vector<std::string_view> NamesOfTypes();

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_SHIPPED_TYPES_H_
