#!/usr/bin/env bash
# Prints how fast the examples with binaries are hunted, and how soon they fail: the table of tools/bench/README.md.
#   tools/bench_binaries.sh build/release/cli/stampede
set -euo pipefail
export LC_ALL=C
program=$(realpath "$1")
cd "$(dirname "$0")/../examples"
TIMEFORMAT='%U %S'

# Prints a hunt's runs, virtual microseconds and findings, and its user and system seconds. Those include its programs.
hunt() {
  { time "$program" hunt --cluster "$1" --for 5m --seed "$2" --jobs 1 --no-shrink --format json 2>/dev/null || true; } 2>&1 |
    /usr/bin/python3 -c 'import json, sys
*_, report, seconds = sys.stdin.read().splitlines()
hunt = json.loads(report)["hunt"]
print(hunt["runs"], hunt["virtual_microseconds"], hunt["findings"], seconds)'
}
echo '| cluster file | runs a second | virtual seconds a second | seconds to the first finding |'
echo '|---|---|---|---|'
for cluster in redis/cluster.json etcd/serializable.json nats/cluster.json; do
  for seed in 1 2 3 4 5; do hunt "$cluster" "$seed"; done |
    awk -v cluster="$cluster" '
      { runs += $1; virtual += $2 / 1e6; seconds += $4 + $5; times = times (NR > 1 ? ", " : "") ($3 ? sprintf("%.0f", $4 + $5) : "none") }
      END { printf "| `%s` | %.2f | %.1f | %s |\n", cluster, runs / seconds, virtual / seconds, times }'
done
