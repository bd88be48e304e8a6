#!/bin/sh
# Measures how soon hunts find the planted defects of the shipped protocols and two examples, and writes
# the tables to tools/bench/scoreboard.md, or to SCOREBOARD_DOC. What was measured is kept as JSON beside the
# program, for `bench hunting --against`.
#   tools/scoreboard.sh build/release/cli/stampede [options of bench hunting]
set -eu
cd "$(dirname "$0")/.."
program=$1
shift
kept=$(dirname "$program")
tables=$(mktemp)
trap 'rm -f "$tables"' EXIT

printf '# Scoreboard\n\n`make scoreboard` writes this file. [Its page](../docs/scoreboard.md) explains it.\n' >"$tables"
for protocol in vsr abd raft; do
  printf '\n## %s\n\n' "$protocol"
  "$program" bench hunting "$protocol" "$@" --format markdown -o "$kept/scoreboard-$protocol.json"
done >>"$tables"

# An example is a project of its own, and is built as a user would: against the installed tree.
build=$(cd "$kept/../.." && pwd)
cmake --build "$build/release" -j "$(nproc)" --target stampede_installed >&2
cmake --install "$build/release" --prefix "$build/installed" >&2
for example in paxos shards; do
  cmake -S "examples/$example" -B "$build/$example" -DCMAKE_BUILD_TYPE=Release -DCMAKE_PREFIX_PATH="$build/installed" >&2
  cmake --build "$build/$example" -j "$(nproc)" --target "$example" >&2
  printf '\n## %s\n\n' "$example"
  # Raft's defects are planted in one group.
  if [ "$example" = shards ]; then where=--set=defect_in=shard1; else where=; fi
  "$build/$example/$example" bench hunting "$@" $where --format markdown -o "$kept/scoreboard-$example.json"
done >>"$tables"
cat "$tables" >"${SCOREBOARD_DOC:-tools/bench/scoreboard.md}"
