#ifndef STAMPEDE_HUNT_MERGE_H_
#define STAMPEDE_HUNT_MERGE_H_

#include "stampede/hunt/folder/merge.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_MERGE_H_
