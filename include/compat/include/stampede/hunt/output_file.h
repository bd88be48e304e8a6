#ifndef STAMPEDE_HUNT_OUTPUT_FILE_H_
#define STAMPEDE_HUNT_OUTPUT_FILE_H_

#include "stampede/hunt/files/output_file.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_OUTPUT_FILE_H_
