// expect: qualify it, as in ::Name
#include "stampede/invariants/invariants_of.h"
#include "tests/contract/parts.h"

struct Broken : stampede::Least<Broken> {};

struct Duration {
  static constexpr stampede::InvariantInfo kInfo = {"duration", "a lease ends in time"};
};

template <>
struct stampede::InvariantsOf<Broken> {
  using Type = InvariantSet<Broken, Duration>;
};

int main() {
  return static_cast<int>(stampede::InvariantsOf<Broken>::Type::List().size());
}
