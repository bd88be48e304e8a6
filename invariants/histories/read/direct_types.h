// The types of models/direct_rules.h for `check`: how files spell their operations.
#ifndef STAMPEDE_HISTORIES_READ_DIRECT_TYPES_H_
#define STAMPEDE_HISTORIES_READ_DIRECT_TYPES_H_

#include "stampede/histories/own_model.h"

namespace stampede::linearizability {

OwnType UniqueIdsType();
OwnType OffsetLogType();
OwnType FencedLockType();

}  // namespace stampede::linearizability

#endif  // STAMPEDE_HISTORIES_READ_DIRECT_TYPES_H_
