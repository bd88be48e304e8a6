#!/usr/bin/env bash
# Builds the examples and the new projects of an earlier commit, unchanged, against an installed Stampede,
# and runs their tests. The clone must hold that commit.
#   tests/package/old_programs.sh PREFIX COMMIT
set -euo pipefail
prefix=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git -C "$(dirname "$0")/../.." archive "$2" examples cli/templates | tar -x -C "$work"
cd "$work"

# As `stampede new` did, but the protocol keeps the name that the template has.
for kind in request-reply replicated-log gossip; do
  cp -r cli/templates/common/. "cli/templates/$kind"
  defect=$(basename "cli/templates/$kind"/scenarios/*.json .json)
  find "cli/templates/$kind" -type f -exec sed -i "s/planted-defect/$defect/g" {} +
done

check() {
  cmake -S "$1" -B "$1/build" -G Ninja -DCMAKE_PREFIX_PATH="$prefix" -DCMAKE_CXX_FLAGS='-O1 -Wall -Wextra -Werror' &&
    cmake --build "$1/build" -j "$(nproc)" &&
    if [[ $1 == */accumulator ]]; then
      "$1/build/accumulator"
    else
      ctest --test-dir "$1/build" -j "$(nproc)" --no-tests=error --output-on-failure
    fi
}

failed=0
for project in examples/{accumulator,chain,own-model,two-phase-commit} \
  cli/templates/{request-reply,replicated-log,gossip}; do
  if check "$project" >log 2>&1; then
    echo "$project of $2: passed"
  else
    tail -n 60 log
    echo "$project of $2: FAILED"
    failed=1
  fi
done
exit "$failed"
