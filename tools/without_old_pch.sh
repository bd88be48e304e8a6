#!/bin/sh
# A compiler launcher that first removes the precompiled header that it is about to write. ccache would hash the old
# one as an input, so the new one, and every object that uses it, would differ from those of a fresh clone.
#   tools/without_old_pch.sh COMPILER ARGUMENT...
for word; do
  case $word in *.gch) rm -f "$word" ;; esac
done
exec "$@"
