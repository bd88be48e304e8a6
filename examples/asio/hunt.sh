#!/usr/bin/env bash
# Builds this example and hunts; arguments are those of `hunt`. STAMPEDE_PREFIX is where Stampede is installed. Without
# it, Stampede's source tree installs into its build folder, and a copy of this folder finds Stampede by the PATH.
set -euo pipefail
cd "$(dirname "$0")"
if [[ -z ${STAMPEDE_PREFIX:-} && -f ../../tools/cmake/StampedeInstall.cmake ]]; then
  STAMPEDE_PREFIX=$(cd ../.. && pwd)/build/installed
  make -C ../.. install PREFIX="$STAMPEDE_PREFIX"
fi
cmake -S . -B build -G Ninja -DCMAKE_PREFIX_PATH="${STAMPEDE_PREFIX:-}" >/dev/null
cmake --build build --target asio store
exec build/asio hunt "$@"
