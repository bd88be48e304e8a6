#include "stampede/testing/main.h"

#include "servers.h"

int main(int argc, char** argv) {
  return stampede::Main<Servers>(argc, argv);
}
