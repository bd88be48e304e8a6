// expect: a member that STAMPEDE_FIELDS lacks
#include "stampede/core/disk.h"
#include "tests/contract/parts.h"

namespace stampede {

struct Entry {
  int term = 0;
  int value = 0;
  STAMPEDE_FIELDS(Entry, term)
};
struct Broken : Least<Broken> {
  using Durable = DiskLog<Entry>;
};

const int kResult = Run<Broken>();

}  // namespace stampede
