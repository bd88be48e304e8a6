#!/usr/bin/env bash
# table_test.sh WAY SMALL STAMPEDE: one row of the second table in ../README.md. SMALL and STAMPEDE are the two programs.
# Exits with 77 if the way's language is not installed.
set -u
way=$1
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT || exit 2

clean_runs=300
case $way in
  go)
    command -v go >/dev/null || exit 77
    (cd "$here/../go" && go build -buildvcs=false -o "$work/small" ./small) || exit 1
    clean_runs=60
    ;;
  binary)
    command -v python3 >/dev/null || exit 77
    "${CC:-cc}" -O1 -o "$work/server" "$here/server.c" && cp "$here/client.py" "$work" || exit 1
    clean_runs=15
    ;;
esac

# write_cluster WORKLOAD DEFECT
write_cluster() {
  local keys='"promise": "eventual"'
  [[ $1 == queue || $1 == register ]] && keys+=', "faults": {"crashes": 0}'
  [[ $1 == lock ]] && keys='"lease": "300ms", "faults": {"crashes": 0, "clocks": {"drift_per_million": 0, "jump": "0s"}}'
  [[ $1 == counter ]] && keys+=', "faults": {"crashes": 1}, "progress": "connected-majority"'
  cat >"$work/cluster.json" <<END
{"name": "small", "timeout": "100ms", "workload": "$1", $keys, "client": {"command": ["python3", "-S", "client.py"]},
 "roles": [{"name": "node", "count": 3, "command": ["./server", "{{number}}", "$1", "$2"], "ready": {"port": 7000}}]}
END
}

failed=0
# expect WORKLOAD DEFECT RUNS CODE PATTERN [OPTION]: the hunt exits with CODE, and prints PATTERN.
expect() {
  case $way in
    go) hunt=("$stampede" hunt --node "$work/small $1" --replicas 3 --defect "$2") ;;
    binary) write_cluster "$1" "$2" && hunt=("$stampede" hunt --cluster "$work/cluster.json" --repeat-every 0) ;;
    *) hunt=("$small" hunt "$way-$1" --replicas 3 --defect "$2") ;;
  esac
  [[ $1 == queue ]] && hunt+=("${6:---waive}" all-serve-reads)  # only one node has the queue
  "${hunt[@]}" --seed 1 --jobs 1 --no-shrink --runs "$3" >"$work/said" 2>&1
  if [[ $? == "$4" ]] && grep -Eq "$5" "$work/said"; then
    echo "$way: $1 with the defect $2, after $SECONDS s"
  else
    echo "FAILED $way: $1 with the defect $2"
    cat "$work/said"
    failed=1
  fi
}

small=$2 stampede=$3
for workload in lock queue register counter; do expect $workload none $clean_runs 0 ""; done
expect queue none 300 1 "step +ms node event" --guarantees
expect lock planted 2000 1 "never granted again"
expect queue planted 2000 1 "never drains"
expect register planted 2000 1 "still has"
expect counter planted 2000 1 "will never run again"
exit $failed
