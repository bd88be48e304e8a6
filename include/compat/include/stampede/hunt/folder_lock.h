#ifndef STAMPEDE_HUNT_FOLDER_LOCK_H_
#define STAMPEDE_HUNT_FOLDER_LOCK_H_

#include "stampede/hunt/files/folder_lock.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_FOLDER_LOCK_H_
