#!/usr/bin/env bash
# Prints the Debian packages of the shared libraries that a program loads. Their names differ between releases, so
# container images and CI jobs ask this script where they build the program, and keep no list.
#   tools/runtime_packages.sh PROGRAM
set -euo pipefail
# dpkg knows a library under /lib or under /usr/lib.
ldd "$1" | sed -n 's|.* => \(/usr\)\?\(/[^ ]*\) .*|*\2|p' | xargs dpkg-query --search | grep -v '^diversion' |
  cut -d : -f 1 | sort -u
