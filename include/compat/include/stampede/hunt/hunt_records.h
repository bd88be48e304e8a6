#ifndef STAMPEDE_HUNT_HUNT_RECORDS_H_
#define STAMPEDE_HUNT_HUNT_RECORDS_H_

#include "stampede/hunt/folder/hunt_records.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_HUNT_RECORDS_H_
