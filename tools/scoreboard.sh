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
lengths=$(mktemp)
trap 'rm -f "$tables" "$lengths"' EXIT

# The defects of the protocol $2 in the program $1, with commas, without the harmless and the hard ones.
defects_of() {
  "$1" list defects "$2" | awk -v protocol="$2" '
    NR == FNR { if ($2 == protocol) hard[$3]; hard[$2 "." $3]; next }
    /^  [^ ]/ { names[++count] = $1; next }
    /harmless(:| to clients)/ { --count }
    END { for (i = 1; i <= count; ++i) if (!(names[i] in hard)) print names[i] }' tools/bench/hard-defects.txt - |
    paste -s -d ,
}

# table PROGRAM PROTOCOL CAP [options]
table() {
  command=$1 protocol=$2 cap=--cap=$3
  shift 3
  case "$*" in *--cap*) cap= ;; esac
  printf '\n## %s\n\n' "$protocol"
  "$command" bench hunting "$protocol" --defects "$(defects_of "$command" "$protocol")" $cap "$@" \
    --format markdown -o "$kept/scoreboard-$protocol.json"
}

# lengths PROGRAM PROTOCOL [options]
lengths() {
  command=$1 protocol=$2
  shift 2
  tools/scenario_lengths.sh "$command" "$protocol" "$(defects_of "$command" "$protocol")" "$@"
}

# An example is a project of its own, and is built as a user would: against the installed tree.
build=$(cd "$kept/../.." && pwd)
cmake --build "$build/release" -j "$(nproc)" --target stampede_installed
cmake --install "$build/release" --prefix "$build/installed" >/dev/null
for example in paxos shards; do
  cmake -S "examples/$example" -B "$build/$example" -DCMAKE_BUILD_TYPE=Release -DCMAKE_PREFIX_PATH="$build/installed"
  cmake --build "$build/$example" -j "$(nproc)" --target "$example"
done

{
  printf '# Scoreboard\n\n`make scoreboard` writes this file. [The benchmarks](README.md#the-scoreboard) explain it, and have the hard defects.\n'
  for shipped in vsr abd raft; do table "$program" "$shipped" 30000000 "$@"; done
  table "$build/paxos/paxos" paxos 30000000 "$@"
  # Raft's defects are planted in one group. An event costs four times as much here, so the cap is lower.
  table "$build/shards/shards" shards 5000000 --set=defect_in=shard1 "$@"
} >"$tables"
{
  for shipped in vsr abd raft; do lengths "$program" "$shipped"; done
  lengths "$build/paxos/paxos" paxos
  lengths "$build/shards/shards" shards --set=defect_in=shard1
} | sort -n >"$lengths"
median=$(awk '{ steps[NR] = $1 } END { print steps[int(NR / 2) + 1] }' "$lengths")
{
  printf '\n## Shrunk scenarios\n\nOf %s findings, the median scenario has %s actions. ' "$(wc -l <"$lengths")" "$median"
  tail -n 1 "$lengths" | awk '{ print "The longest has " $1 ", for `" $3 "` of " $2 "." }'
} >>"$tables"
cat "$tables" >"${SCOREBOARD_DOC:-tools/bench/scoreboard.md}"
[ "$median" -le 15 ] || { echo "The median scenario has more than 15 actions." >&2; exit 1; }
