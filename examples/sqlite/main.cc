#include "stampede/testing/main.h"

#include "sqlite.h"

int main(int argc, char** argv) {
  return stampede::Main<Sqlite>(argc, argv);
}
