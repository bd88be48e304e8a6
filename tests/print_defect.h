// Lets GoogleTest name a defect that is the parameter of a test.
#ifndef STAMPEDE_TESTS_PRINT_DEFECT_H_
#define STAMPEDE_TESTS_PRINT_DEFECT_H_

#include <ostream>

#include "stampede/core/contract/defect.h"

namespace stampede {

inline void PrintTo(const DefectInfo& defect, std::ostream* out) {
  *out << defect.name;
}

}  // namespace stampede

#endif  // STAMPEDE_TESTS_PRINT_DEFECT_H_
