#!/usr/bin/env bash
# Prints the events per CPU second of the bare echo in echo.cc: the median of three hunts for each load.
#   tools/bench/echo.sh build/release/bench/bare_echo
set -euo pipefail
export LC_ALL=C
program=$1
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
TIMEFORMAT='%U %S'

echo "| in flight for each client | million events per CPU second |"
echo "|---|---|"
for in_flight in 1 4 15; do
  for _ in 1 2 3; do
    { time IN_FLIGHT=$in_flight "$program" hunt --replicas 9 --faults none --strategy swarm --events 1600000 --runs 8 \
      --seed 1 --jobs 1 --repeat-every 0 --format json >"$scratch/hunt.json" 2>"$scratch/errors"; } 2>"$scratch/time" ||
      { cat "$scratch/errors" "$scratch/hunt.json" >&2; exit 1; }
    events=$(jq -e '[.. | .events? | numbers] | max' "$scratch/hunt.json")
    awk -v events="$events" '{ printf "%.1f\n", events / ($1 + $2) / 1e6 }' "$scratch/time"
  done >"$scratch/rates"
  echo "| $in_flight | $(sort -n "$scratch/rates" | sed -n 2p) |"
done
