#ifndef STAMPEDE_HUNT_HUNT_FOLDER_H_
#define STAMPEDE_HUNT_HUNT_FOLDER_H_

#include "stampede/hunt/folder/hunt_folder.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_HUNT_FOLDER_H_
