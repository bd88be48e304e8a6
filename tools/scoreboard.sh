#!/bin/sh
# Measures how soon hunts find the planted defects of the protocols that we ship, and writes the
# tables to bench/scoreboard.md, or to SCOREBOARD_DOC. What was measured is kept as JSON beside the
# program, for `bench hunting --against`.
#   tools/scoreboard.sh build/release/cli/stampede [options of bench hunting]
set -eu
cd "$(dirname "$0")/.."
program=$1
shift
kept=$(dirname "$program")
tables=$(mktemp)
trap 'rm -f "$tables"' EXIT

printf '# Scoreboard\n\n`make scoreboard` writes this file. [Hunting](../docs/hunting.md) explains it.\n' >"$tables"
for protocol in vsr abd raft; do
  printf '\n## %s\n\n' "$protocol"
  "$program" bench hunting "$protocol" "$@" --format markdown -o "$kept/scoreboard-$protocol.json"
done >>"$tables"
cat "$tables" >"${SCOREBOARD_DOC:-bench/scoreboard.md}"
