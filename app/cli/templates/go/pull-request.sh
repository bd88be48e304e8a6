#!/bin/sh
# Checks a change against its merge base with a branch: sh pull-request.sh [origin/main]
# It fails only for what the merge base does not have too. See docs/ci.md in Stampede's manual.
set -e
cd "$(dirname "$0")"
base=$(git merge-base "${1:-origin/main}" HEAD)
old=$(mktemp -d)
trap 'rm -rf "$old"' EXIT
git archive "$base" | tar -x -C "$old"
(cd "$old" && go build -o node .)
new() { stampede "$@" --node "go run ." --baseline "cd '$old' && stampede --node ./node"; }

rm -rf stampede-findings/hunt stampede-findings/changes
runs="--runs ${STAMPEDE_RUNS:-300} --seed $(git rev-parse HEAD)"
# Most changes are meant to change something, so this only reports.
new compare $runs -o stampede-findings/changes || true
[ ! -d scenarios ] || new run scenarios
new hunt $runs -o stampede-findings/hunt
