#include "hotstuff.h"
#include "stampede/testing/declared_main.h"

int main(int argc, char** argv) {
  return stampede::Main<HotStuff>(argc, argv);
}
