#!/usr/bin/env bash
# Installs what is missing for `make hunt` and `make install` (`hunt`), for `make test` (`test`), to build all of Stampede
# (`build`, the default), to work on it (`develop`), to
# make and try its Debian packages (`package`), to try hunts on a Slurm of one host (`slurm`), to build
# the page of reports (`page`), to try it in a browser (`browser`), or to hunt examples/libraft (`libraft`).
# `nodes` installs what the packages for Python and Go, binaries and their examples are tested with.
# `servers` installs the heavy servers that the night starts as binaries.
# `wheel` installs what packs the command into a wheel for pip.
# `cluster` installs what examples/cluster is run with, and `etcd` what it is measured against.
# `postgresql` installs the database whose histories a test of `make test-nodes` checks.
# `examples` installs what the examples sqlite and libraft and the Rust template need, and `long` what the other long tests need.
# `bench` installs what counts instructions. `ci` installs ccache, and all that `.ci/run` starts with.
# This is the one place that names what a build needs.
set -euo pipefail

hunt=(g++ cmake ninja-build libabsl-dev libasio-dev nlohmann-json3-dev libspdlog-dev libcli11-dev
      zlib1g-dev libzstd-dev libedit-dev libboost-context-dev libdw-dev libzydis-dev pkg-config)
test=("${hunt[@]}" libgtest-dev libgmock-dev libvalijson-dev jq)
build=("${test[@]}" libbenchmark-dev)
develop=(clang clang-format clang-tidy libclang-rt-dev python3)
package=(debootstrap dpkg-dev file)
slurm=(slurm-wlm munge procps)
page=(esbuild node-typescript)
wheel=(binutils patchelf python3 python3-pip python3-setuptools python3-wheel)
rust=(cargo librust-tokio-dev rust-clippy rustfmt)
nodes=(beanstalkd clang libclang-rt-dev delve etcd-server git golang-go golang-etcd-server-dev iproute2 mosquitto
       golang-github-hashicorp-raft-dev golang-github-hashicorp-raft-boltdb-dev
       e2fsprogs libsqlite3-dev mypy nats-server nginx-light openssl procps
       python3-coverage python3-jsonschema python3-pysyncobj python3-pytest python3-pytest-xdist python3-redis
       python3-venv python3-yaml redis-server "${rust[@]}" "${wheel[@]}")
servers=(galera-4 lsof mariadb-server python3-kazoo python3-pika python3-pymongo python3-pymysql rabbitmq-server rsync
         zookeeper)
browser=(python3 chromium fonts-dejavu-core)
# Another Node.js than Debian's may be there.
command -v node >/dev/null || page+=(nodejs)
command -v npm >/dev/null || browser+=(npm)

case "${1:-build}" in
  hunt) wanted=("${hunt[@]}") ;;
  test) wanted=("${test[@]}") ;;
  build) wanted=("${build[@]}") ;;
  develop) wanted=("${build[@]}" "${develop[@]}") ;;
  package) wanted=("${build[@]}" "${package[@]}") ;;
  slurm) wanted=("${build[@]}" "${slurm[@]}") ;;
  bench) wanted=(valgrind golang-go python3) ;;
  nodes)
    "$0" long  # the test suite's package is named after the version of Python
    wanted=("${nodes[@]}" "lib$(basename "$(realpath /usr/bin/python3)")-testsuite") ;;
  servers) wanted=("${servers[@]}") ;;
  wheel) wanted=("${wheel[@]}") ;;
  cluster) wanted=("${build[@]}" python3 redis-tools) ;;
  etcd) wanted=(etcd-server golang-go golang-etcd-server-dev) ;;
  examples) wanted=(cargo libraft-dev libsqlite3-dev) ;;
  long) wanted=(git golang-go python3 valgrind) ;;
  ci) wanted=("${build[@]}" "${rust[@]}" ccache git make python3) ;;
  postgresql) wanted=(postgresql python3-psycopg2) ;;
  libraft) wanted=(libraft-dev) ;;
  page) wanted=("${page[@]}") ;;
  browser) wanted=("${build[@]}" "${page[@]}" "${browser[@]}") ;;
  *) echo "usage: $0 [hunt|test|build|develop|package|slurm|page|browser|libraft|examples|nodes|servers|wheel|bench|cluster|etcd|postgresql|long|ci]" >&2; exit 2 ;;
esac

# Ends this script where it can install nothing. CMake then names the missing libraries.
check_tools() {
  local tools=() compiler=${CXX:-c++}
  command -v "${compiler%% *}" >/dev/null || command -v g++ >/dev/null || command -v clang++ >/dev/null ||
    tools+=("a C++20 compiler: gcc 12 or clang 14, or later")
  command -v cmake >/dev/null || tools+=("CMake 3.25 or later")
  command -v ninja >/dev/null || command -v ninja-build >/dev/null || tools+=(Ninja)
  [[ " ${wanted[*]} " != *" jq "* ]] || command -v jq >/dev/null || tools+=("jq, for tests")
  [[ ${#tools[@]} -gt 0 ]] || exit 0
  cat >&2 <<TEXT
Stampede needs these tools:
$(printf '  %s\n' "${tools[@]}")
It also needs these libraries, and will look for them once it has the tools:
  Abseil, nlohmann/json, spdlog, CLI11, zlib, Zstandard and libedit
  for \`make test\`: GoogleTest and GoogleMock
  optional: asio for real servers; Boost.Context for unmodified C sources; that, Zydis and elfutils for binaries
Install them, or use environment.yml, which needs no root: see docs/installing.md.
TEXT
  exit 1
}

command -v apt-get >/dev/null && command -v dpkg-query >/dev/null || check_tools
# conda's compiler cannot use apt's libraries.
[[ -z ${CONDA_PREFIX:-} || $(command -v "${CXX:-c++}") != "$CONDA_PREFIX"/* ]] || check_tools

missing=()
for package in "${wanted[@]}"; do
  status=$(dpkg-query -W -f '${Status}' "$package" 2>/dev/null || true)
  [[ $status == *"ok installed" ]] || missing+=("$package")
done
[[ ${#missing[@]} -eq 0 ]] && exit 0

as_root=()
if [[ $(id -u) -ne 0 ]]; then
  if ! command -v sudo >/dev/null || ! sudo true; then
    echo "Some packages are missing. To install them, run as root: apt-get install ${missing[*]}" >&2
    [[ ${1:-build} =~ ^(hunt|test|build)$ ]] || exit 1
    check_tools  # they may be optional, or installed elsewhere
  fi
  as_root=(sudo)
fi
echo "Installing: ${missing[*]}"
export DEBIAN_FRONTEND=noninteractive
# Two parts of .ci/run may install at once, and apt-get does not wait for another.
exec 9<"$0"
flock 9
"${as_root[@]}" apt-get update -qq
"${as_root[@]}" apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
