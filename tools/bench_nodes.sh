#!/usr/bin/env bash
# Prints the events that trivial nodes in Go and Python make in a processor second: the table of tools/bench/README.md.
#   tools/bench_nodes.sh build/release/cli/stampede
set -euo pipefail
export LC_ALL=C PYTHONDONTWRITEBYTECODE=1
program=$(realpath "$1")
cd "$(dirname "$0")/bench/nodes"
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
go build -o "$scratch/trivial" .

# The processor time of a hunt includes that of its nodes.
events_a_second() {
  "$program" hunt --node "$1" --strategy swarm --repeat-every 0 --runs 100 --seed 1 --jobs 1 --coverage 2>/dev/null | tr -d , |
    awk '/ runs [0-9]+ events / { events = $3 } /^It took .* s of CPU/ { seconds = $3 }
      END { if (events && seconds) printf "%.0f\n", events / seconds }'
}
echo '| language | events a processor second |'
echo '|---|---|'
for row in "Go:$scratch/trivial" "Python:/usr/bin/python3 trivial.py"; do
  median=$(for _ in 1 2 3; do events_a_second "${row#*:}"; done | sort -n | sed -n 2p)
  echo "| ${row%%:*} | ${median:?the hunts gave no figure} |"
done
