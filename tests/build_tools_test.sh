#!/usr/bin/env bash
# What a build says when something is missing, warns or fails. Nothing of the tree is compiled.
#   tests/build_tools_test.sh CMAKE COMPILER
set -euo pipefail
tree=$(realpath "$(dirname "$0")/..") cmake=$1
export CXX=$2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'echo "failed in line $LINENO"; cat said' ERR
cd "$work"
fails() { ! "$@" >said 2>&1; }

configure() { "$cmake" -S "$tree" -B build -G Ninja -DCMAKE_DISABLE_FIND_PACKAGE_{GTest,benchmark,Boost}=ON "$@"; }
configure >said 2>&1
grep -q -- --cluster said
fails configure -DSTAMPEDE_BUILD_TESTS=ON -DCMAKE_DISABLE_FIND_PACKAGE_{spdlog,zstd}=ON
for name in spdlog Zstandard GoogleTest; do grep -q $name said; done

echo 'int main() { int unused; }' >warns.cc
"$tree/tools/fail_on_warning.sh" "$CXX" -c warns.cc
fails "$tree/tools/fail_on_warning.sh" "$CXX" -c warns.cc -Wall
fails "$tree/tools/fail_on_warning.sh" "$CXX" -c absent.cc

printf '%s\n' 'add_test(good true)' 'add_test(bad sh -c "echo the cause && false")' >CTestTestfile.cmake
{ "${cmake%cmake}ctest" --output-on-failure || true; } | "$tree/tools/ctest_progress.sh" >progress
for line in 'the cause' '2 of 2 tests' '1 tests failed'; do grep -q "$line" progress; done
fails grep good progress
