#!/usr/bin/env bash
# Builds this example and hunts; arguments are those of `hunt`. STAMPEDE_PREFIX is where Stampede is installed. Without
# it, Stampede's source tree installs into its build folder, and a copy of this folder finds Stampede by the PATH.
set -euo pipefail
cd "$(dirname "$0")"
if ! echo '#include <raft.h>' | c++ -x c++ -fsyntax-only - 2>/dev/null; then
  echo "examples/libraft is skipped: canonical/raft is not here (Debian's package libraft-dev)"
  exit 0
fi
if [[ -z ${STAMPEDE_PREFIX:-} && -f ../../tools/cmake/StampedeInstall.cmake ]]; then
  STAMPEDE_PREFIX=$(cd ../.. && pwd)/build/installed
  make -C ../.. install PREFIX="$STAMPEDE_PREFIX"
fi
cmake -S . -B build -DCMAKE_BUILD_TYPE=Release -DCMAKE_PREFIX_PATH="${STAMPEDE_PREFIX:-}" >/dev/null
cmake --build build --target libraft
exec build/libraft hunt --replicas 3 --disable progress --disable stability --no-knobs changes "$@"
