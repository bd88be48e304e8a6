#!/usr/bin/env bash
# Fails if a pattern of LONG_CASES matches no test. A slow test that was renamed or moved would be back in `make test`.
#   tests/long_cases.sh TEST_PROGRAM PATTERN...
set -euo pipefail
failed=0
for pattern in "${@:2}"; do
  [[ $("$1" --gtest_list_tests --gtest_filter="$pattern") == *$'\n  '* ]] && continue
  echo "LONG_CASES of ${1##*/}: no test matches $pattern"
  failed=1
done
exit $failed
