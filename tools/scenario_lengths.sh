#!/bin/sh
# Hunts each defect once, shrinks its finding with the default limits, and prints the actions of its scenario.
#   tools/scenario_lengths.sh PROGRAM PROTOCOL DEFECT,DEFECT,... [options of hunt]
set -eu
program=$1 protocol=$2 defects=$3
shift 3
for defect in $(echo "$defects" | tr , ' '); do
  "$program" hunt "$protocol" --defect "$defect" --seed 1 --runs 100000 --format json "$@" 2>/dev/null |
    jq -r --arg name "$protocol $defect" 'select(.finding.scenario) | "\(.finding.actions) \($name)"'
done
