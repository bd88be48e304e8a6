// The full command line for your own protocols:
//
//   int main(int argc, char** argv) { return stampede::Main<Chain>(argc, argv); }
//
// builds a program with all commands of `stampede`, such as hunt, replay, run, shrink, diff, check,
// list, bench, and shell completion. Link stampede::main.
//
// This header compiles each protocol that is not declared by STAMPEDE_DECLARE_DRIVER, which takes
// some seconds. declared_main.h has Main() itself.
#ifndef STAMPEDE_TESTING_MAIN_H_
#define STAMPEDE_TESTING_MAIN_H_

#include "stampede/cli/command_line.h"                     // IWYU pragma: export
#include "stampede/replay/driver/typed_protocol_driver.h"  // IWYU pragma: export
#include "stampede/testing/declared_main.h"                // IWYU pragma: export

#endif  // STAMPEDE_TESTING_MAIN_H_
