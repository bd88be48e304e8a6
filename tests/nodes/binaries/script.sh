#!/bin/sh
# Jobs in the background, pipes, a trap and programs of the host.
trap 'echo "heard $(cat order | tr -d "\n")"' USR1
while :; do
  rm -f order
  for name in a b c; do echo $name >>order & done
  wait
  kill -USR1 $$
  sleep 0.5
done
