#!/usr/bin/env bash
# Builds a copy of this tree on another kind of system, and compares its runs with those of STAMPEDE. Needs root.
#   tests/package/ports.sh trixie|conda|arm STAMPEDE
set -euo pipefail
stampede=$(realpath "$2")
cd "$(dirname "$0")/../.."
target=test-$1
. tests/package/bare_system.sh

copy_tree() {
  mkdir "$root/src"
  git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -x -C "$root/src"
}

seeds=$(seq -s ' ' 100)
case $1 in
  trixie)  # Debian 13
    make_bare_system trixie
    in_chroot apt-get update -qq
    add_packages make
    copy_tree
    in_chroot_with_proc "cd /src; JOBS=${JOBS:-$(nproc)} tests/package/first_screen.sh
      stampede replay $seeds >replays.txt"
    ;;
  conda)
    command -v micromamba >/dev/null || not_tried "it needs micromamba"
    make_bare_system
    copy_tree
    micromamba create -qy -f environment.yml -p "$root/env" --relocate-prefix /env
    cp "$(command -v micromamba)" "$root/usr/bin"
    in_chroot chown -R nobody /src
    in_chroot_with_proc "cd /src
      HOME=/src setpriv --reuid=nobody --regid=nogroup --clear-groups micromamba run -p /env sh -ec '
        make hunt ARGS=--runs=1000 JOBS=${JOBS:-$(nproc)}
        tests/readme_commands.sh build/release/cli/stampede
        build/release/cli/stampede replay $seeds >replays.txt'"
    ;;
  arm)
    make_bare_system
    in_chroot dpkg --add-architecture arm64
    in_chroot apt-get update -qq
    add_packages cmake ninja-build g++-aarch64-linux-gnu qemu-user nlohmann-json3-dev libcli11-dev \
      {libabsl,libspdlog,zlib1g,libzstd,libedit}-dev:arm64
    copy_tree
    in_chroot_with_proc "cd /src
      CXX=aarch64-linux-gnu-g++ cmake --preset release -DCMAKE_SYSTEM_NAME=Linux -DCMAKE_SYSTEM_PROCESSOR=aarch64
      cmake --build --preset release -j ${JOBS:-$(nproc)} --target stampede-vsr
      stampede() { qemu-aarch64 build/release/protocols/stampede-vsr \"\$@\"; }
      stampede run scenarios/vsr
      stampede hunt vsr --runs 200 --seed 1
      stampede hunt vsr --defect transfer-truncates-log --seed 5 --expect-finding
      stampede replay $seeds >replays.txt"
    ;;
  *) echo "usage: $0 trixie|conda|arm STAMPEDE" >&2; exit 2 ;;
esac
[[ $(grep -c '^Fingerprint' "$root/src/replays.txt") -eq 100 ]]
diff <(grep '^Fingerprint' "$root/src/replays.txt") <("$stampede" replay $seeds | grep '^Fingerprint')
echo "make $target: passed, with the same fingerprints for 100 seeds"
