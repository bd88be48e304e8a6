#!/usr/bin/env bash
# Prints the table of tools/bench/README.md, with how fast hunts are against the commits in tools/bench/baseline.json,
# and which parts take the instructions. It builds those commits once, in build/baseline.
#   tools/bench_speed.sh build/release/cli/stampede
set -euo pipefail
export LC_ALL=C
program=$(realpath "$1")
cd "$(dirname "$0")/.."
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
world=(--seed 1 --jobs 1 --format json)

build_commit() {
  local tree=build/baseline/$1
  [[ -x $tree/build/release/cli/stampede ]] && return
  mkdir -p "$tree"
  git archive "$1" | tar -x -C "$tree"
  (cd "$tree" && cmake --preset release -DSTAMPEDE_BUILD_TESTS=OFF &&
    cmake --build --preset release -j "$(nproc)" --target stampede) >&2
}

# Prints the program of the source tree $1 that hunts the protocol $2. An example is a project of its
# own, and is built as a user would: against the installed tree.
program_of() {
  if [[ ! -d $1/examples/$2 ]]; then
    if [[ $1 == . ]]; then echo "$program"; else echo "$1/build/release/cli/stampede"; fi
    return
  fi
  local build
  build=$(realpath "$1")/build
  {
    cmake --build "$build/release" -j "$(nproc)" --target stampede_installed &&
      cmake --install "$build/release" --prefix "$build/installed" &&
      cmake -S "$1/examples/$2" -B "$build/$2" -DCMAKE_BUILD_TYPE=Release -DCMAKE_PREFIX_PATH="$build/installed" &&
      cmake --build "$build/$2" -j "$(nproc)" --target "$2"
  } >"$scratch/build.log" 2>&1 || { cat "$scratch/build.log" >&2; exit 1; }
  echo "$build/$2/$2"
}

# Exit code 4 only says that a check gave up in some run.
hunt() { "$@" "${world[@]}" >"$scratch/hunt.json" 2>"$scratch/errors" || [[ $? -eq 4 ]]; }
events() { jq -e '[.. | .events? | numbers] | max' "$scratch/hunt.json"; }

# On the first core that this process may use, in a scratch folder of its own.
events_a_second() {
  local TIMEFORMAT='%U %S' core scratch=$scratch/$BASHPID
  core=$(taskset -cp $$ | sed 's/.*: //; s/[-,].*//')
  mkdir "$scratch"
  { time hunt taskset -c "$core" "$@" --runs 3000; } 2>"$scratch/time" || { echo "failed: $*" >&2; exit 1; }
  awk -v events="$(events)" '{ print events / ($1 + $2) }' "$scratch/time"
}

# A function counts for the first part whose pattern its name matches, with all that is inlined in it.
split_by_part() {
  hunt valgrind --tool=callgrind --callgrind-out-file="$scratch/profile" \
    "$1" hunt "$2" --in-process --runs 200
  callgrind_annotate --threshold=100 --auto=no "$scratch/profile" | awk -v events="$(events)" '
    !/^ *[0-9,]+ \(.*:/ { next }
    {
      count = $1; gsub(",", "", count)
      name = $0; sub(/^[^:]*:/, "", name); gsub(/\(anonymous namespace\)/, "", name)
      while (gsub(/<[^<>]*>/, "", name)) {}
      sub(/[(\[].*/, "", name)
      if ($0 ~ /AddFingerprint|HashEffects|Hasher::/) part = 5
      else if ($0 ~ /Observation</ && name !~ /World::/) part = 2
      else if (name ~ /inearizability|Specification|DecidedLog|History|Witness|Observe|ProtocolChecks/) part = 2
      else if (name ~ /Adversary|Swarm|Fault|Partition|Coverage|Window/) part = 4
      else if (name ~ /ProtocolNodes::Step/) part = 1
      else if (name ~ /World::|ProtocolNodes::|Network|MessageName|EventQueue|Timers|Disks|Workload|Run::/) part = 3
      else if (name ~ /stampede::|Chain::|Step::/) part = 1
      else part = 6
      parts[part] += count; all += count
    }
    END {
      printf " %d |", all / events
      for (part = 1; part <= 6; ++part) printf " %.0f%% |", 100 * parts[part] / all
      print ""
    }'
}

for commit in $(jq -r '.[].commit' tools/bench/baseline.json); do build_commit "$commit"; done
echo '| protocol | million events a second | times that of | instructions an event | steps | checks | World | faults | fingerprint | libraries |'
echo '|---|---|---|---|---|---|---|---|---|---|'
jq -r 'to_entries[] | "\(.key) \(.value.commit) \(.value.options)"' tools/bench/baseline.json |
  while read -r protocol commit options; do
    earlier=$(program_of "build/baseline/$commit" "$protocol")
    present=$(program_of . "$protocol")
    for _ in 1 2 3 4 5; do
      # Both at once: the kernel lets them take turns, so a machine that changes its speed slows both alike.
      # shellcheck disable=SC2086  # the options are words
      events_a_second "$earlier" hunt "$protocol" $options >"$scratch/before" &
      now=$(events_a_second "$present" hunt "$protocol")
      wait $!
      before=$(<"$scratch/before")
      awk "BEGIN { print $now / $before, $now / 1e6 }"
    done | sort -g | awk -v protocol="$protocol" -v commit="$commit" \
      'NR == 3 { printf "| %s | %.1f | %s: %.2f |", protocol, $2, commit, $1 }'
    split_by_part "$present" "$protocol"
  done

# The table of all interfaces is against the commit whose manual users' programs follow.
build_commit 41c90fad
for tree in . build/baseline/41c90fad; do
  cmake --build "$tree/build/release" -j "$(nproc)" >&2
  cmake --install "$tree/build/release" --prefix "$tree/build/installed" >/dev/null
done
tools/bench/interfaces.py build/installed build/baseline/41c90fad/build/installed
