#include "stampede/testing/main.h"

#include "rust_log.h"

int main(int argc, char** argv) {
  return stampede::Main<RustCluster>(argc, argv);
}
