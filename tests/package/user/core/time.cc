#include "core/values/time.h"

int HoursOfADay() {
  return 24;
}
