#!/usr/bin/env bash
# Prints how long `stampede check` takes for histories of transactions: a table of tools/bench/README.md.
#   tools/bench_transactions.sh build/release/cli/stampede
set -euo pipefail
export LC_ALL=C
stampede=${1:?usage: $0 STAMPEDE}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# In Jepsen's EDN. Ten processes overlap. A transaction has 1 to 4 steps on ten keys, and a key gets 32 writes.
history_of() {
  awk -v total="$1" -v write="$2" 'BEGIN {
    for (i = 0; i < total + 10; ++i) {
      process = i % 10
      if (i >= 10) print "{:type :ok, :f :txn, :value [" answer[process] "], :process " process ", :index " lines++ "}"
      if (i >= total) continue
      asked = answer[process] = ""
      for (steps = 1 + int(rand() * 4); steps > 0; --steps) {
        slot = int(rand() * 10)
        if (size[slot] == 32) { ++turn[slot]; size[slot] = 0; list[slot] = "" }
        key = turn[slot] * 10 + slot
        reads = rand() < 0.5
        if (!reads) list[slot] = list[slot] (size[slot] ? " " : "") (size[slot] += 1)
        step = reads ? "[:r " key " nil]" : "[:" write " " key " " size[slot] "]"
        asked = asked step
        seen = write == "append" ? "[" list[slot] "]" : size[slot] ? size[slot] : "nil"
        answer[process] = answer[process] (reads ? "[:r " key " " seen "]" : step)
      }
      print "{:type :invoke, :f :txn, :value [" asked "], :process " process ", :index " lines++ "}"
    }
  }'
}

echo '| writes | transactions | file | processor time | transactions a second | memory |'
echo '|---|---|---|---|---|---|'
for row in {append,w}:{10000,100000,1000000}; do
  write=${row%:*} total=${row#*:}
  history_of "$total" "$write" >"$work/history.edn"
  for _ in 1 2 3; do
    /usr/bin/time -a -o "$work/$row" -f '%U %S %M' \
      "$stampede" check --consistency strict-serializable "$work/history.edn" >/dev/null
  done
  awk -v total="$total" -v write="$write" -v bytes="$(stat -c %s "$work/history.edn")" '
    NR == 1 || $1 + $2 < least { least = $1 + $2; memory = $3 }
    END { printf "| `%s` | %d | %.0f MB | %.2f s | %.0f | %.0f MB |\n", write, total, bytes / 1e6, least, total / least, memory / 1e3 }' \
    "$work/$row"
done
