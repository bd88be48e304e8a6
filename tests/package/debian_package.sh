#!/usr/bin/env bash
# Installs the Debian packages in a bare system of their own, and uses them there: the
# command as somebody who has nothing else, then the libraries as somebody who builds a program.
#   tests/package/debian_package.sh FOLDER_OF_THE_PACKAGES
set -euo pipefail
packages=$(realpath "$1")
cd "$(dirname "$0")/../.."

target=test-deb
. tests/package/bare_system.sh
make_bare_system

mkdir "$root/packages"
cp "$packages"/stampede_*.deb "$packages"/stampede-dev_*.deb "$root/packages"
in_chroot apt-get update -qq

echo '--- the command alone, as in the examples for containers and CI'
dpkg-deb -x "$root"/packages/stampede_*.deb "$root/alone"
add_packages $(tools/runtime_packages.sh "$root/alone/usr/bin/stampede")
in_chroot /alone/usr/bin/stampede --version
add_packages $(cd "$root" && ls ./packages/stampede_*.deb)

echo '--- stampede --version, list, hunt, run'
in_chroot stampede --version
in_chroot stampede list protocols
in_chroot stampede hunt vsr --runs 100 --seed 1
# A planted defect is found: 1 is the exit code of a violation.
code=0
in_chroot stampede hunt vsr --defect start-view-when-normal --seed 1 --no-shrink || code=$?
[[ $code -eq 1 ]] || { echo "a planted defect: exit code $code" >&2; exit 1; }
in_chroot stampede run /usr/share/stampede/scenarios | tail -n 1

echo '--- the commands of the README'
printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"  # no package starts its service
chmod +x "$root/usr/sbin/policy-rc.d"
add_packages python3 beanstalkd
finds() {
  local said code=0
  said=$(in_chroot_with_proc "$1") || code=$?
  [[ $code -eq 1 && $said == *VIOLATION* ]] || { echo "$1: exit code $code: $said" >&2; exit 1; }
}
finds "$(grep -E '^(stampede new|cd) py-store' README.md)"
finds "cd /usr/share/doc/stampede/examples/trophies/beanstalkd && $(grep '^stampede hunt --cluster' README.md) --no-shrink"

echo '--- stampede-dev, with pkg-config'
add_packages $(cd "$root" && ls ./packages/stampede-dev_*.deb) g++ pkg-config
cp -r tests/package/user "$root/user"
in_chroot sh -ec '
  g++ -std=c++20 -I/user /user/main.cc /user/core/time.cc $(pkg-config --cflags --libs stampede) -o /world_user
  /world_user
  g++ -std=c++20 /user/command.cc $(pkg-config --cflags --libs stampede) -o /command
  /command hunt abd --runs 20 --seed 1'
echo 'make test-deb: passed'
