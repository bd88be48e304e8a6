#!/usr/bin/env bash
# Writes core/PROTOCOL/CHECKS.md for each protocol that we ship: its invariants, its planted defects,
# and the scenarios that show these.
#   tools/protocol_tables.sh build/release/cli/stampede            writes the pages
#   tools/protocol_tables.sh build/release/cli/stampede --check    fails if they are not as it would write them
set -euo pipefail
program=$(realpath "$1")
cd "$(dirname "$0")/.."

scenarios_of() {  # PROTOCOL DEFECT
  { grep -lF "\"defect\": \"$2\"" scenarios/"$1"/*.json || true; } | while read -r file; do
    printf '%s%s' "${comma-}" "$(basename "$file" .json)"
    comma=', '
  done
}

page() {  # PROTOCOL
  echo "# Invariants and planted defects: $1"
  echo
  echo "Written by \`tools/protocol_tables.sh\` from \`stampede list\`; a test compares it with the code."
  printf '\n## Invariants\n\n| name | claim |\n|---|---|\n'
  "$program" list invariants "$1" | sed -E 's/^  ([^ ]+) +(.*)$/| `\1` | \2 |/'
  printf '\n## Planted defects\n\n`--defect NAME` plants one. *Violates* names the invariant that is expected to see it first.\n'
  printf '*Source* is empty for mistakes that are easily made, and `-` for defects that only test their invariant.\n'
  printf 'Scenarios are files in [scenarios/%s](../../scenarios/%s).\n\n' "$1" "$1"
  printf '| name | what is wrong | violates | source | scenarios |\n|---|---|---|---|---|\n'
  "$program" list defects "$1" | while IFS= read -r line && IFS= read -r source; do
    name=$(awk '{ print $1 }' <<<"$line")
    what=$(sed -E 's/^  [^ ]+ +//' <<<"$line")
    violates=$(sed -E 's/(^ +|.*; )(violates |(harmless): .*|(harmless to clients), but violates (.*))/\3\5/' <<<"$source")
    source=$(sed -E 's/^ +//; s/^number [0-9]+, //; s/(^|; )(violates|harmless).*//
      s/^a mistake easily made$//; s/^so that its invariant has a defect to see$/-/' <<<"$source")
    echo "| \`$name\` | $what | $violates | $source | $(scenarios_of "$1" "$name") |"
  done
}

for protocol in vsr abd raft; do
  file=core/$protocol/CHECKS.md
  if [[ ${2-} != --check ]]; then
    page "$protocol" >"$file"
  elif ! diff -u "$file" <(page "$protocol"); then
    echo "$file is not as the code is: run tools/protocol_tables.sh PROGRAM" >&2
    exit 1
  fi
done
