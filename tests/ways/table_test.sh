#!/usr/bin/env bash
# table_test.sh WAY WAYS STAMPEDE: one row of the table in README.md. WAYS and STAMPEDE are the two programs.
# Exits with 77 if the way's language is not installed.
set -u
way=$1
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT || exit 2

hunt=("$2" hunt "$way")
clean_runs=1000
of_safety=(cas-skips-compare cas-races backups-serve-reads reads-uncommitted answers-before-sync forgets-clients
  executes-repeats expires loses-zero wraps)
of_progress=(never-resends key-stuck gives-up)
# with DEFECT: the options of a hunt in which it is planted.
with() { planted=(--replicas 3 --defect "$1"); }
case $way in
  unchanged)
    clean_runs=300
    of_safety+=(trusts-wall-clock)
    ;;
  python)
    command -v python3 >/dev/null || exit 77
    export PYTHONPATH=$here/../../python PYTHONDONTWRITEBYTECODE=1
    hunt=("$3" hunt --node "python3 '$here/store.py'")
    clean_runs=50
    of_safety+=(trusts-wall-clock)
    ;;
  go)
    command -v go >/dev/null || exit 77
    (cd "$here/go" && go build -buildvcs=false -o "$work/store" .) || exit 1
    hunt=("$3" hunt --node "$work/store")
    clean_runs=50
    of_safety+=(trusts-wall-clock)
    ;;
  binary)
    command -v python3 >/dev/null || exit 77
    "${CC:-cc}" -O1 -o "$work/store" "$here/store.c" && cp "$here/client.py" "$work" || exit 1
    hunt=("$3" hunt --cluster "$work/cluster.json" --repeat-every 0)
    with() { sed "s/DEFECT/$1/" "$here/cluster.json" >"$work/cluster.json" && planted=(); }
    clean_runs=40
    of_safety+=(trusts-wall-clock)
    ;;
  maelstrom)
    command -v python3 >/dev/null || exit 77
    cp "$here/store.py" "$here/maelstrom.py" "$work" && cd "$work" || exit 1
    hunt=("$3" hunt -w lin-kv --node-count 3 --repeat-every 0)
    with() { planted=(--maelstrom "python3 maelstrom.py $1"); }
    clean_runs=40
    # Its nodes never restart and share one clock, and its clients repeat nothing.
    of_safety=(cas-skips-compare cas-races backups-serve-reads expires loses-zero wraps)
    of_progress=(never-resends gives-up)
    ;;
esac

# What the hunt of the correct store prints on any machine. A commit that changes a value says why.
case $way in
  pure) golden='"fingerprint":"6845746406241945627"' ;;
  hosted) golden='"fingerprint":"15215383053876913386"' ;;
  unchanged) golden='"fingerprint":"2016112790520993631"' ;;
  python) golden='"fingerprint":"2015466094036936547"' ;;
  go) golden='"fingerprint":"3463934000381500148"' ;;
  # Their fingerprints cover system calls, which depend on the compiler and on the build of Python.
  binary) golden='"events":64250,.*"virtual_microseconds":94062268,' ;;
  maelstrom) golden='"events":58401,.*"virtual_microseconds":1033202915,' ;;
esac

failed=0
# expect TITLE CODE PATTERN DEFECT OPTION...: the hunt exits with CODE, and prints PATTERN.
expect() {
  with "$4"
  "${hunt[@]}" "${planted[@]}" --seed 1 --jobs 1 --no-shrink "${@:5}" >"$work/said" 2>&1
  if [[ $? == "$2" ]] && grep -Eq "$3" "$work/said"; then
    echo "$way: $1, after $SECONDS s"
  else
    echo "FAILED $way: $1"
    cat "$work/said"
    failed=1
  fi
}

# finds DEFECT CHECK: a hunt violates CHECK. It first tries the run of known_runs.txt, if there is one.
finds() {
  local first=
  [[ -n ${STAMPEDE_NIGHT:-} ]] || first=$(awk -v name="ways/$way/$1" '$1 == name { print $3 }' "$here/../known_runs.txt")
  if [[ -n $first ]]; then
    (failed=0 && expect "finds $1" 1 "VIOLATION $2" "$1" --runs "$first..$((first + 1))" >/dev/null && exit $failed) && return
    echo "$way: the known run of $1 is stale"
  fi
  expect "finds $1" 1 "VIOLATION $2" "$1" --runs 5000
}

expect "passes the correct store, in its golden runs" 0 "$golden" none --runs $clean_runs --format json
expect "notices each saboteur" 0 "" none --runs 200 --sabotage
for bug in "${of_safety[@]}"; do
  finds "$bug" linearizability
  if grep -Eq '(  |, )waits (true|false)' "$work/said"; then
    echo "FAILED $way: the finding shows the state of a client"
    failed=1
  fi
done
for bug in "${of_progress[@]}"; do
  finds "$bug" progress
done
exit $failed
