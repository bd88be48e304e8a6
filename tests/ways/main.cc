#include "stampede/testing/main.h"

#include "tests/ways/hosted_store.h"
#include "tests/ways/pure_store.h"
#ifdef STAMPEDE_WAYS_HAS_POSIX
#include "tests/ways/unchanged_store.h"
#endif

int main(int argc, char** argv) {
  return stampede::Main<stampede::ways::PureStore, stampede::ways::HostedStore
#ifdef STAMPEDE_WAYS_HAS_POSIX
                        ,
                        stampede::ways::UnchangedStore
#endif
                        >(argc, argv);
}
