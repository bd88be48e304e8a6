#!/usr/bin/env bash
# Builds the server of examples/cluster with the Stampede of an earlier commit, and upgrades a cluster of it to the same
# version of the store on today's Stampede. The clone must hold that commit.
#   tests/package/old_servers.sh BUILD_OF_TODAYS_CLUSTER COMMIT TARGET_OF_THAT_COMMIT
set -euo pipefail
tree=$(realpath "$(dirname "$0")/../..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git -C "$tree" archive "$2" | tar -x -C "$work"
export CMAKE_CXX_COMPILER_LAUNCHER=$tree/tests/package/cached.sh CCACHE_BASEDIR=$work
{
  cmake -S "$work" -B "$work/build" -G Ninja -DCMAKE_CXX_FLAGS=-O0 -DCMAKE_UNITY_BUILD=ON -DCMAKE_UNITY_BUILD_BATCH_SIZE=0 \
    -DSTAMPEDE_BUILD_CLUSTER=ON -DSTAMPEDE_BUILD_TESTS=OFF -DSTAMPEDE_BUILD_BENCHMARKS=OFF -DSTAMPEDE_INSTALL=OFF &&
    cmake --build "$work/build" -j "$(nproc)" --target "$3"
} >"$work/log" 2>&1 || { tail -n 60 "$work/log"; exit 1; }
PYTHONPATH=$tree/examples/cluster /usr/bin/python3 -B "$tree/tests/package/old_servers_test.py" \
  "$work/build/examples/cluster/$3" "$(realpath "$1")" "$work/cluster" || { tail -n 20 "$work"/cluster/*/messages; exit 1; }
echo "a cluster of $2: upgraded"
