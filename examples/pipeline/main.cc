#include "pipeline.h"
#include "stampede/testing/declared_main.h"

int main(int argc, char** argv) {
  return stampede::Main<Pipeline>(argc, argv);
}
