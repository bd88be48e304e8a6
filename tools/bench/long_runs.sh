#!/usr/bin/env bash
# Prints the instructions of an event in runs of several lengths. Fails if an event of longer runs costs more than
# 1.5 times as much as one of the first length.
#   tools/bench/long_runs.sh RUNS "EVENTS..." COMMAND...      such as: 16 "2000 20000" stampede hunt raft
set -euo pipefail
export LC_ALL=C
runs=$1 lengths=$2 program=$3
shift 3
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
strip -g -o "$scratch/program" "$program"  # Valgrind 3.19 cannot read the debug information of clang 14

# Prints the instructions and the events of a hunt. Exit code 4 only says that a check gave up in some run.
count() {
  valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file="$scratch/counts" "$scratch/program" "$@" \
    --seed 1 --jobs 1 --in-process --repeat-every 0 --format json >"$scratch/hunt.json" 2>"$scratch/errors" ||
    [[ $? -eq 4 ]] || { cat "$scratch/errors" >&2; return 1; }
  echo "$(sed -n 's/^summary: //p' "$scratch/counts") $(jq -e '[.. | .events? | numbers] | max' "$scratch/hunt.json")"
}

start=$(count "$@" --runs 1 --events 1)
usual='' failed=0
for length in $lengths; do
  counts=$(count "$@" --runs "$runs" --events "$length")
  cost=$(((${counts% *} - ${start% *}) / (${counts#* } - ${start#* })))
  echo "$* --events $length: $cost instructions an event, in ${counts#* } events"
  ((2 * cost <= 3 * ${usual:=$cost})) || failed=1
done
exit $failed
