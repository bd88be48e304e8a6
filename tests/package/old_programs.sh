#!/usr/bin/env bash
# Builds the examples and the new projects of an earlier commit, unchanged, against today's Stampede, and runs
# their tests. C++ finds the installed package, Python what pip installs, and Go the module. One example also gets
# this tree by FetchContent. The clone must hold that commit.
#   tests/package/old_programs.sh PREFIX COMMIT [PATTERN]    only the projects whose path matches PATTERN
set -euo pipefail
prefix=$(realpath "$1")
tree=$(realpath "$(dirname "$0")/../..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
templates=$(git -C "$tree" ls-tree --name-only "$2" cli/templates app/cli/templates)
git -C "$tree" archive "$2" examples "$templates" | tar -x -C "$work"
cd "$work"
# With Stampede beside the projects, ccache finds the objects of an earlier test.
cp -a "$prefix" prefix
prefix=$work/prefix
export CMAKE_CXX_COMPILER_LAUNCHER=$tree/tests/package/cached.sh CCACHE_BASEDIR=$work
mv "$templates" templates
cp -r examples/accumulator examples/accumulator-fetched
ln -s "$prefix/share/stampede/go" go  # where examples/etcd-raft looks for the module
export PATH=$prefix/bin:$PATH STAMPEDE=$prefix/bin/stampede

# Two results of this commit were wrong, and docs/compatibility.md gives these steps for them: Linux refuses the port to this
# server after a kill, and does not lose the bytes that this scenario expects to lose.
if [[ $2 == bfb3673 ]]; then
  sed -i '/= socket(/a setsockopt(sockets[0].fd, SOL_SOCKET, SO_REUSEADDR, \&(int){1}, sizeof(int));' examples/sqlite/server.c
  cp "$tree/examples/asio/scenarios/retries-failed-sync.json" examples/asio/scenarios
  echo "examples/sqlite and examples/asio of $2: each takes one step of docs/compatibility.md"
fi

# As `stampede new` did, but the protocol keeps the name that the template has.
for scenario in templates/*/scenarios/*.json; do
  project=${scenario%/scenarios/*}
  [[ -f $project/protocol_name.h ]] || continue
  cp -rn templates/common/. "$project"
  find "$project" -type f -exec sed -i "s/planted-defect/$(basename "$scenario" .json)/g" {} +
done
rm -r templates/common
# Later projects in Go keep the module of their time.
if grep -qs third_party templates/go/go.mod; then
  mkdir -p templates/go/third_party/stampede
  git -C "$tree" archive "$2:go" | tar -x -C templates/go/third_party/stampede
fi
cat >fetch.cmake <<TEXT
include(FetchContent)
FetchContent_Declare(stampede SOURCE_DIR "$tree" OVERRIDE_FIND_PACKAGE)
TEXT

build() {
  cmake -S . -B build -G Ninja -DCMAKE_CXX_FLAGS='-O1 -Wall -Wextra -Werror' "$@" && cmake --build build -j "$(nproc)"
}

# Debian's Python has pytest and PySyncObj. Pip builds in the folder that it installs from, so it gets a copy.
pip_install() {
  /usr/bin/python3 -m venv --system-site-packages venv && cp -r "$tree/python" package &&
    venv/bin/pip install --no-index --no-build-isolation ./package && rm -r package
}

check() (
  cd "$1" || exit
  case $1 in
    */accumulator) build -DCMAKE_PREFIX_PATH="$prefix" && build/accumulator ;;
    */accumulator-fetched) build -DCMAKE_PROJECT_accumulator_INCLUDE="$work/fetch.cmake" && build/accumulator ;;
    */python) pip_install && sed -i '/PACKAGE_FOLDER/d' pyproject.toml && venv/bin/python -m pytest test_node.py ;;
    */go) sed -i "s,PACKAGE_FOLDER,$tree/go," go.mod && { [[ -d third_party ]] || GOPROXY=off go get stampede; } &&
            go test -count=1 ;;
    */pysyncobj) pip_install && stampede run scenarios --node 'venv/bin/python node.py --small-batches' ;;
    */multi-paxos) pip_install && stampede run scenarios --node 'venv/bin/python node.py' ;;
    */etcd-raft) XDG_CACHE_HOME=$work ./build.sh "$PWD/node" && stampede run scenarios --node ./node ;;
    *) build -DCMAKE_PREFIX_PATH="$prefix" &&
         ctest --test-dir build -j "$(nproc)" --no-tests=error --output-on-failure ;;
  esac
)

failed=0 tried=0
for project in examples/* examples/cluster/hunt templates/*; do
  [[ $project =~ ${3:-.} ]] || continue
  [[ -f $project/CMakeLists.txt || -f $project/node.py || -f $project/node.go ]] || continue
  tried=$((tried + 1))
  if check "$project" >log 2>&1; then
    echo "$project of $2: passed"
  else
    tail -n 60 log
    echo "$project of $2: FAILED"
    failed=1
  fi
done
[[ $tried -gt 0 ]] || { echo "no project of $2 matches ${3:-}" >&2; exit 2; }
exit "$failed"
