#include "stampede/testing/main.h"

#include "store_cluster.h"

int main(int argc, char** argv) {
  return stampede::Main<StoreCluster>(argc, argv);
}
