#!/usr/bin/env bash
# Prints the processor seconds that a new project takes to build, and to build again after an edit: the table of
# tools/bench/README.md. Each PREFIX holds an installed Stampede, so that versions can be compared in one run.
#   tools/bench_compile.sh PREFIX...
set -euo pipefail
export LC_ALL=C
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

seconds_to_build() {
  local TIMEFORMAT='%U %S'
  { time cmake --build "$1/build" -j 1 >"$scratch/log" 2>&1; } 2>"$scratch/time" || { cat "$scratch/log" >&2; exit 1; }
  awk '{ printf " %.1f |", $1 + $2 }' "$scratch/time"
}

echo '| Stampede | first build, with tests | edit of a step | of an invariant | of a message |'
echo '|---|---|---|---|---|'
for prefix in "$@"; do
  prefix=$(realpath "$prefix")
  project=$scratch/store
  rm -rf "$project"
  (cd "$scratch" && "$prefix/bin/stampede" new store --protocol replicated-log >/dev/null)
  cmake -S "$project" -B "$project/build" -G Ninja -DCMAKE_PREFIX_PATH="$prefix" >/dev/null
  printf '| %s |' "$(basename "$prefix")"
  seconds_to_build "$project"
  for file in store.cc store_invariants.h store.h; do
    echo '// An edit.' >>"$project/$file"
    seconds_to_build "$project"
  done
  echo
done
