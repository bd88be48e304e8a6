#!/usr/bin/env bash
# Prints the processor seconds that a new project takes to build, and to build again after an edit, and how
# fast it hunts: the table of tools/bench/README.md.
# Each PREFIX holds an installed Stampede, so that versions can be compared in one run.
#   tools/bench_compile.sh PREFIX...
set -euo pipefail
export LC_ALL=C
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

seconds_of() {
  local TIMEFORMAT='%U %S'
  { time "$@" >"$scratch/log" 2>&1; } 2>"$scratch/time" || { cat "$scratch/log" >&2; exit 1; }
  awk '{ printf " %.1f |", $1 + $2 }' "$scratch/time"
}

echo '| Stampede | first build, with tests | edit of a step | of an invariant | of a message | the same, quick build | hunt of 10,000 runs |'
echo '|---|---|---|---|---|---|---|'
project=$scratch/store
for prefix in "$@"; do
  prefix=$(realpath "$prefix")
  rm -rf "$project"
  (cd "$scratch" && "$prefix/bin/stampede" new store --protocol replicated-log >/dev/null)
  cmake -S "$project" -B "$project/build" -G Ninja -DCMAKE_PREFIX_PATH="$prefix" >/dev/null
  cmake -S "$project" -B "$project/quick" -G Ninja -DCMAKE_PREFIX_PATH="$prefix" -DSTAMPEDE_QUICK_BUILD=ON >/dev/null
  printf '| %s |' "$(basename "$prefix")"
  seconds_of cmake --build "$project/build" -j 1
  for file in store.cc store_invariants.h store.h; do
    echo '// An edit.' >>"$project/$file"
    seconds_of cmake --build "$project/build" -j 1
  done
  cmake --build "$project/quick" -j 1 --target store >"$scratch/log"
  echo '// An edit.' >>"$project/store.h"
  seconds_of cmake --build "$project/quick" -j 1 --target store
  seconds_of "$project/build/store" hunt --runs 10000 --seed 1 --jobs 1
  echo
done
"$(dirname "$0")/bench/long_runs.sh" 8 '2000 20000 200000' "$project/build/store" hunt
