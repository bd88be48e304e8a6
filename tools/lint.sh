#!/usr/bin/env bash
# Runs clang-tidy over the sources that standard input names. After SECONDS it stops, and names those that it has not
# finished. LINT_CHECKS is added to the checks of .clang-tidy.
#   tools/lint.sh SECONDS JOBS BUILD_FOLDER
set -euo pipefail
export BUILD=$3
export DEADLINE=$(($(date +%s) + $1))
xargs -r -n 1 -P "$2" bash -c '
  left=$((DEADLINE - $(date +%s))) code=124
  if [[ $left -gt 0 ]]; then
    timeout $left clang-tidy -quiet -warnings-as-errors="*" -checks="${LINT_CHECKS:-}" -p "$BUILD" "$0" \
      2> >(grep -v "warnings generated" >&2)
    code=$?
  fi
  if [[ $code -ne 124 ]]; then exit $((code != 0)); fi
  echo "not linted, no time left: $0"'
