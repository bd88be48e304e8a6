#!/usr/bin/env bash
# Prints the commit that CI lints against: WANTED if the clone has it, else the last one that is a day older than HEAD.
# Never prints HEAD itself, against which nothing has changed.
#   tools/lint_base.sh [WANTED]
set -euo pipefail
if ! git rev-parse -q --verify HEAD~1 >/dev/null; then
  echo "lint needs an earlier commit to compare with, and this clone has none: git fetch --unshallow" >&2
  exit 1
fi
base=$(git merge-base "${1:-HEAD}" HEAD 2>/dev/null || true)
if [[ -z $base || $base == "$(git rev-parse HEAD)" ]]; then
  base=$(git rev-list -1 --before=$(($(git log -1 --format=%ct) - 86400)) HEAD)
  # Lint did not read all files before this commit, and old files get no pass just for it.
  old=ff1f4b70
  if git merge-base --is-ancestor $old HEAD~1 2>/dev/null && git merge-base --is-ancestor "${base:-$old}" $old; then
    base=$old
  fi
fi
echo "${base:-$(git rev-list --max-parents=0 HEAD | tail -n 1)}"
