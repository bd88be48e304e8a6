#!/usr/bin/env bash
# loopback_test.sh STORE: three real processes keep a write through a kill of them all.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$folder"' EXIT
port=$((20000 + $$ % 4000 * 3))  # below the ports that Linux hands out
start() {
  for place in 0 1 2; do
    mkdir -p "$folder/$place"
    "$1" "$folder/$place" $place 127.0.0.1:{$port,$((port + 1)),$((port + 2))} &
  done
}
# expect PLACE REQUEST ANSWER
expect() {
  for _ in {1..200}; do
    [[ $({ echo "$2" >&3 && head -1 <&3; } 2>/dev/null 3<>/dev/tcp/127.0.0.1/$((port + $1))) == "$3" ]] && return
    sleep 0.05
  done
  echo "'$2' was never answered '$3'" >&2
  return 1
}
start "$1"
expect 0 'put 1 1 x hello' ok
expect 0 'append 1 2 x !' ok
kill -KILL $(jobs -p)
wait
start "$1"
expect 2 'get x' 'value hello!'
