// expect: Use Find, or define the types outside
#include <variant>

#include "stampede/core/shared_map.h"

struct Outer {
  struct Table {
    int rows = 0;
    STAMPEDE_FIELDS(Table, rows)
  };
  struct Object {
    Object() = delete;  // as gcc 12 concludes for a variant of nested structs
    std::variant<Table> body;
    STAMPEDE_FIELDS(Object, body)
  };
};

Outer::Object Read(const stampede::SharedMap<int, Outer::Object>& objects) {
  return objects.Get(1);
}
