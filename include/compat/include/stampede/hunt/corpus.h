#ifndef STAMPEDE_HUNT_CORPUS_H_
#define STAMPEDE_HUNT_CORPUS_H_

#include "stampede/hunt/folder/corpus.h"    // IWYU pragma: export
#include "stampede/hunt/known/same_site.h"  // IWYU pragma: export

#endif  // STAMPEDE_HUNT_CORPUS_H_
