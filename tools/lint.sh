#!/usr/bin/env bash
# Runs clang-tidy over the sources that standard input names. After SECONDS it starts on no further one, and names those
# that are left. LINT_CHECKS is added to the checks of .clang-tidy.
#   tools/lint.sh SECONDS JOBS BUILD_FOLDER
set -euo pipefail
export BUILD=$3
export DEADLINE=$(($(date +%s) + $1))
xargs -r -n 1 -P "$2" bash -c '
  if [[ $(date +%s) -ge $DEADLINE ]]; then
    echo "not linted, no time left: $0"
  else
    clang-tidy -quiet -warnings-as-errors="*" -checks="${LINT_CHECKS:-}" -p "$BUILD" "$0" 2> >(grep -v "warnings generated" >&2)
  fi'
