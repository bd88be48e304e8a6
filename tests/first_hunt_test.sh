#!/usr/bin/env bash
# The program of `make hunt` prints a finding as the whole command does, and builds that only for what it lacks.
#   tests/first_hunt_test.sh STAMPEDE_VSR STAMPEDE
set -euo pipefail
first=$(realpath "$1") whole=$(realpath "$2")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
ln -s "$(realpath "$(dirname "$0")/../scenarios")" "$work"
cd "$work"
# The whole command is built already. This cmake only notes that it was asked.
printf '#!/bin/sh\ntouch %s/built\nexit ${FAILS:-0}\n' "$work" >cmake
chmod +x cmake
PATH=$work:$PATH
export TMPDIR=$work
trap 'echo "failed in line $LINENO" >&2' ERR

hunt=(hunt vsr --defect transfer-truncates-log --seed 54 --jobs 1 --shrink-for 1h --expect-finding)
finding() { sed -n '/^VIOLATION/,/Replay it/p' | grep -vE 'Replay it|Scenario:'; }
"$first" "${hunt[@]}" >first.txt
diff <(finding <first.txt) <("$whole" "${hunt[@]}" | finding)
grep -q '^  x .* view timer' first.txt
[[ ! -e built ]]

# The line that the finding offers.
read -ra replay < <(sed -n 's/^  Replay it: *[^ ]* //p' first.txt)
"$first" "${replay[@]}" >replay.txt || [[ $? == 1 ]]
grep -q VIOLATION replay.txt
"$first" run "scenarios/vsr/long-pause.json" >/dev/null
[[ ! -e built ]]

for help in --help -h help "help report" "report --help" "hunt raft --help"; do
  "$first" $help >help.txt 2>/dev/null
  grep -q Usage help.txt
  [[ ! -e built ]]
done

for other in "run scenarios/abd" "replay 1 --protocol=raft" "hunt abd --runs 20"; do
  "$first" $other >/dev/null 2>said.txt
  head -n 1 said.txt | grep -q 'Building it'
  rm built
done

"$first" "${hunt[@]}" --out found >/dev/null
ls built found/groups/*/story.html >/dev/null

code=0
FAILS=1 "$first" list protocols || code=$?
[[ $code == 2 ]]
