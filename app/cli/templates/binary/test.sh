#!/bin/sh
# Runs the regression tests that `stampede save` has written to scenarios/, then a short hunt.
set -e
cd "$(dirname "$0")"
[ ! -d scenarios ] || stampede run --cluster cluster.json scenarios
stampede hunt --cluster cluster.json --runs 30 --seed 1
