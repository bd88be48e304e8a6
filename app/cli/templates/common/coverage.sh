#!/bin/sh
# Hunts with line coverage, and lists the lines of this project that no run has reached.
#   sh coverage.sh [options of hunt]
set -eu
cd "$(dirname "$0")"
[ $# -gt 0 ] || set -- --runs 2000

# Use the compiler and the Stampede of the usual build, if there is one.
cached() { sed -n "s/^$1:[A-Z]*=//p" build/CMakeCache.txt 2>/dev/null || true; }
compiler=$(cached CMAKE_CXX_COMPILER)
compiler=${compiler:-${CXX:-c++}}
version=$("$compiler" -dumpversion | cut -d . -f 1)
if "$compiler" --version | grep -q clang; then
  gcov="$(command -v "llvm-cov-$version" || echo llvm-cov) gcov"
else
  gcov=$(command -v "gcov-$version" || echo gcov)
fi
gcov=${GCOV:-$gcov}
$gcov --version >/dev/null || { echo "Set GCOV to the gcov of $compiler." >&2; exit 2; }

# The optimizer would merge lines. The linker flag adds the counts of shared libraries.
cmake -B build/coverage --log-level=WARNING -DCMAKE_BUILD_TYPE=Coverage -DCMAKE_CXX_COMPILER="$compiler" \
  -DCMAKE_CXX_FLAGS_COVERAGE="--coverage -O0" -DCMAKE_EXE_LINKER_FLAGS_COVERAGE=-Wl,-u,__gcov_dump \
  -Dstampede_DIR="$(cached stampede_DIR)" -DCMAKE_PREFIX_PATH="$(cached CMAKE_PREFIX_PATH)" >&2
cmake --build build/coverage -j 2 --target protocol_name >&2
find build/coverage -name '*.gcda' -delete
status=0
build/coverage/protocol_name hunt "$@" >&2 || status=$?
[ $status -ne 2 ] || exit 2

# A line of a header or a template is listed once for each use. It is reached if any use is.
# gcov marks an unreached line with ===== if only an exception leads there.
find build/coverage -name '*.gcno' -exec $gcov --stdout {} + 2>/dev/null | awk -F : '
  $2 + 0 == 0 && $3 == "Source" {
    root = ENVIRON["PWD"] "/"
    file = index($4, root) == 1 ? substr($4, length(root) + 1) : ""
    if (file ~ /^build\//) file = ""
  }
  file == "" || $1 !~ /^ *([0-9]+\*?|#####|=====)$/ { next }
  {
    place = file ":" ($2 + 0)
    count[place] += $1
    sub(/^[^:]*:[^:]*:[ \t]*/, "")
    text[place] = $0
  }
  END {
    sort = "sort -t : -k 1,1 -k 2,2n"
    for (place in count) {
      if (text[place] ~ /^[{});]*$/) continue
      ++lines
      if (count[place] == 0) { ++missed; print place ": " text[place] | sort }
    }
    close(sort)
    if (lines == missed) { print "No line was counted. Does GCOV match the compiler?"; exit 2 }
    print missed + 0 " of " lines " lines were not reached."
  }'
exit $status
