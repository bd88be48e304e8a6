#!/usr/bin/env bash
# Filters CTest's output: the two lines for each passed test become one line for each 5% of all tests.
started='^ *Start +[0-9]+: '
ended='^ *([0-9]+)/([0-9]+) Test +#[0-9]+: '
passed=' Passed +[0-9.]+ sec$'
shown=0
while IFS= read -r line || [[ -n $line ]]; do
  if [[ $line =~ $ended ]]; then
    count=${BASH_REMATCH[1]} total=${BASH_REMATCH[2]}
    [[ $line =~ $passed ]] || printf '%s\n' "$line"
    if ((count * 20 / total > shown)); then
      shown=$((count * 20 / total))
      echo "$count of $total tests have run ($SECONDS s)"
    fi
  elif [[ ! $line =~ $started ]]; then
    printf '%s\n' "$line"
  fi
done
