#!/usr/bin/env bash
# Pastes the commands of the README's "Hunt, replay, keep" into a shell, and checks what the README says of them.
#   tests/readme_commands.sh STAMPEDE
set -euo pipefail
tree=$(realpath "$(dirname "$0")/..") command=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'echo "failed in line $LINENO"; tail -n 40 ./*.txt' ERR
cd "$work"
mkdir -p build/release/cli
ln -s "$command" build/release/cli/stampede
# None of the commands may wait for a build.
ln -s "$(type -P false)" build/release/cli/cmake

awk '/^## /{on = /Hunt, replay, keep/} /^```$/{file = ""} file{print >file} on && /^```sh/{file = ++n ".sh"}' \
  "$tree/README.md"
bash -c 'for n in 1 2 3; do . ./$n.sh >$n.txt 2>&1; printf %s $?; done' >codes.txt
[[ $(<codes.txt) == 110 ]]

# The replay is of the run that the hunt printed.
grep -qE "Replay it: +$(grep -oE 'stampede replay [0-9]+' 2.sh) " 1.txt
violation=$(grep -m 1 '^VIOLATION' 1.txt)
head_of() { sed -n '/^VIOLATION/,/seen after step/p' "$1"; }
diff <(head_of 1.txt) <(head_of 2.txt)
grep -qF "$violation" "$tree/README.md"
build/release/cli/stampede replay run.jsonl >trace.txt || [[ $? == 1 ]]
grep -q 'Every step matches the trace' trace.txt
grep -q '^ok ' 3.txt
