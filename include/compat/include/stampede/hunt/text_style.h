#ifndef STAMPEDE_HUNT_TEXT_STYLE_H_
#define STAMPEDE_HUNT_TEXT_STYLE_H_

#include "stampede/hunt/files/text_style.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_TEXT_STYLE_H_
