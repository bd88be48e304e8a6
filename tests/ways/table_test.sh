#!/usr/bin/env bash
# table_test.sh WAY WAYS STAMPEDE: one row of the table in README.md. WAYS and STAMPEDE are the two programs.
# Exits with 77 if the way's language is not installed.
set -u
way=$1
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT || exit 2

hunt=("$2" hunt "$way")
clean_runs=1000
case $way in
  unchanged) clean_runs=300 ;;
  python)
    command -v python3 >/dev/null || exit 77
    export PYTHONPATH=$here/../../python PYTHONDONTWRITEBYTECODE=1
    hunt=("$3" hunt --node "python3 '$here/store.py'")
    clean_runs=50
    ;;
  go)
    command -v go >/dev/null || exit 77
    (cd "$here/go" && go build -buildvcs=false -o "$work/store" .) || exit 1
    hunt=("$3" hunt --node "$work/store")
    clean_runs=50
    ;;
esac

failed=0
# expect TITLE CODE PATTERN OPTION...: the hunt exits with CODE, and prints PATTERN.
expect() {
  "${hunt[@]}" --seed 1 --jobs 1 --replicas 3 --no-shrink "${@:4}" >"$work/said" 2>&1
  if [[ $? == "$2" ]] && grep -Eq "$3" "$work/said"; then
    echo "$way: $1"
  else
    echo "FAILED $way: $1"
    cat "$work/said"
    failed=1
  fi
}

expect "passes the correct store" 0 "" --runs $clean_runs
expect "notices each saboteur" 0 "" --runs 200 --sabotage
for bug in cas-skips-compare cas-races backups-serve-reads reads-uncommitted answers-before-sync forgets-clients \
  executes-repeats; do
  expect "finds $bug" 1 "VIOLATION linearizability" --runs 5000 --defect $bug
  if grep -Eq '^ +> .*waits: ' "$work/said"; then
    echo "FAILED $way: the finding shows the state of a client"
    failed=1
  fi
done
expect "finds never-resends" 1 "VIOLATION progress" --runs 5000 --defect never-resends
exit $failed
