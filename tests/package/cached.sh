#!/bin/sh
# Runs the compiler of a user's project through ccache, if that is installed. Paths below CCACHE_BASEDIR do not reach
# the object, so the same project in another folder finds it.
#   cached.sh COMPILER ARGUMENT...
command -v ccache >/dev/null || exec "$@"
# A project is copied just before it is built, so its files are new.
export CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime
exec ccache "$@" "-fmacro-prefix-map=$CCACHE_BASEDIR/=" "-fmacro-prefix-map=$PWD/="
