#!/bin/sh
# A compiler launcher that fails if the compiler warns. Unlike -Werror it changes no flag, so CI and a
# plain `make` share their ccache entries. ccache repeats the warnings of a cached object.
#   tools/fail_on_warning.sh COMPILER ARGUMENT...
output=$(LANGUAGE=en "$@" 2>&1)
status=$?
[ -z "$output" ] || printf '%s\n' "$output" >&2
case $output in *warning:*)
  echo "Warnings fail this build, because STAMPEDE_FAIL_ON_WARNING is set." >&2
  exit 1
esac
exit $status
