#include "stampede/hosted/real_world.h"

#include "stampede/hosted/internal/system_calls.h"

namespace stampede::hosted::internal {
namespace {

bool traps = false;

}  // namespace

RealCallWatch::RealCallWatch() : outer_(current_) {
  current_ = this;
  if (traps) SetTrap(true);
}

RealCallWatch::~RealCallWatch() {
  current_ = outer_;
  if (traps) SetTrap(Forbids());
}

void RealCallWatch::Allow() {
  allows_ = true;
  if (traps) SetTrap(false);
}

bool RealCallWatch::TrapSystemCalls() {
  return traps = true;
}

bool RealCallWatch::SeesSystemCalls() {
  return traps && HasTrap();
}

}  // namespace stampede::hosted::internal
