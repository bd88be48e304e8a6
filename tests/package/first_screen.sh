#!/usr/bin/env bash
# Does what a new user does: the README's first screen, `make install`, and a new C++ project.
# It installs into /usr/local, so run it in a container or a chroot.
#   tests/package/first_screen.sh [--without-tests]
set -euxo pipefail
cd "$(dirname "$0")/../.."
make hunt
tests/readme_commands.sh build/release/cli/stampede
[[ ${1:-} == --without-tests ]] || make test
make install
stampede run scenarios | tail -n 20
cd "$(mktemp -d)"
stampede new my-log --protocol replicated-log
cd my-log
cmake -B build
cmake --build build -j 2
build/my_log hunt --runs 1000
[[ ${1:-} == --without-tests ]] || ctest --test-dir build --no-tests=error --output-on-failure
