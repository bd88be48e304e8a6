#!/bin/sh
# Checks a change against its merge base with a branch: sh pull-request.sh [origin/main]
# It fails for a new bug, and not for one that is open already. See docs/ci.md in Stampede's manual.
set -u

# How to build the project, and its command. Both are used in this directory, and in its copy in a
# checkout of the merge base. Keep their paths relative.
build() { project-build; }
program="project-command"
runs=${STAMPEDE_RUNS:-project-runs}
# The exit code if the hunt cannot tell whether a failure is new. 0 only warns, and so lets
# a new bug pass if it resembles an open one.
cannot_tell=${STAMPEDE_CANNOT_TELL:-4}

branch=${1:-origin/main}
findings=stampede-findings

fail() { echo "pull-request.sh: $*" >&2; exit 2; }
warn() { [ -z "${GITHUB_ACTIONS:-}" ] || echo "::warning title=Stampede::$*"; }
new() { eval "$program"' "$@"'; }

# Writes the files of a commit and its submodules: check_out REPOSITORY COMMIT DIRECTORY
check_out() (
  cd "$1" && mkdir -p "$3" || exit
  # A shallow submodule has only the commit that is checked out.
  git cat-file -e "$2^{commit}" 2>/dev/null || git fetch -q origin "$2" || exit
  GIT_INDEX_FILE=$work/index git read-tree "$2" &&
    GIT_INDEX_FILE=$work/index git checkout-index --all --prefix="$3/" && rm "$work/index" || exit
  git ls-tree -r -z "$2" | tr '\0' '\n' | grep '^160000 ' | while read -r _ _ commit path; do
    [ ! -e "$path/.git" ] || check_out "$path" "$commit" "$3/$path" || exit
  done
)

# Prints the baseline's copy of each directory of this repository from which Python imports. Fails,
# and prints why, if the baseline would still get a module of this checkout.
python_path() {
  python3 - "$root" "$work/old" <<'END'
import collections, importlib.metadata, json, os, subprocess, sys, urllib.parse
root, old = map(os.path.realpath, sys.argv[1:])
listed = subprocess.check_output(["git", "ls-files", "-z", "--recurse-submodules"], cwd=root)
new_files = {"/" + file for file in os.fsdecode(listed).split("\0") if file.endswith(".py")}
old_files = {os.path.join(place, file)[len(old):] for place, _, files in os.walk(old) for file in files}
def refuse(why):
    print(why)
    sys.exit(1)
def inside(directory):  # such as "/src/"; None if it is outside of the repository
    path = os.path.join(os.path.realpath(directory), "")
    return path[len(root):] if path.startswith(os.path.join(root, "")) else None

# An editable install adds a directory to the path, or a module that knows each package's place.
finders = [module for name, module in sys.modules.items() if name.startswith("__editable__")]
packages = [path for finder in finders for path in getattr(finder, "MAPPING", {}).values()]
places = [inside(entry) for entry in sys.path + list(map(os.path.dirname, packages)) if entry]
# Any other install has copied the files. They come from the directory that has most of them.
for installed in importlib.metadata.distributions():
    origin = json.loads(installed.read_text("direct_url.json") or "{}")
    if "dir_info" not in origin or origin["dir_info"].get("editable"):
        continue
    source = inside(urllib.parse.unquote(urllib.parse.urlparse(origin["url"]).path))
    own = sorted(file for file in new_files if source and file.startswith(source))
    copied = ["/" + str(file) for file in installed.files or [] if str(file).endswith(".py")]
    votes = collections.Counter(file[: 1 - len(copy)] for file in own for copy in copied if file.endswith(copy))
    if own and copied and not votes:
        refuse("would import the installed copy of " + copied[0][1:])
    places += [place for place, _ in votes.most_common(1)]
places = [place for place in dict.fromkeys(places) if place]
for place in places:
    for module in (file[len(place) - 1:] for file in new_files - old_files if file.startswith(place)):
        elsewhere = {file[: 1 - len(module)] for file in old_files - new_files if file.endswith(module)}
        # A package that the baseline has here hides the new one, whatever has moved within it.
        name = place + module.split("/")[1]
        is_hidden = name + "/__init__.py" in old_files
        if not is_hidden and not elsewhere.issubset(places):
            refuse("has " + module[1:] + " in another directory")
print("".join(old + place + ":" for place in places), end="")
END
}

# Prints why the merge base cannot be the baseline, if it cannot.
prepare_baseline() {
  check_out "$root" "$base" "$work/old" >&2 || { echo "could not be checked out"; return; }
  [ -d "$OLD" ] || { echo "does not have this project"; return; }
  (cd "$OLD" && build) >&2 || echo "does not build"
}

has_python=$(command -v python3)
if [ -n "${PYTHONPATH:-}" ] && [ -n "$has_python" ]; then  # it is relative to the caller's directory
  PYTHONPATH=$(python3 -c 'import os, sys; print(*map(os.path.abspath, sys.argv[1].split(":")), sep=":")' "$PYTHONPATH")
fi
cd "$(dirname "$0")" && root=$(git rev-parse --show-toplevel) || exit 2
if ! base=$(git merge-base "$branch" HEAD); then
  [ "$(git rev-parse --is-shallow-repository)" = false ] ||
    fail "this shallow clone has no merge base with $branch. Run \`git fetch --unshallow\` and fetch" \
      "that branch, or set \`fetch-depth: 0\` on GitHub, or \`GIT_DEPTH: 0\` on GitLab"
  fail "there is no merge base with $branch. Fetch that branch, or name another: sh pull-request.sh BRANCH"
fi
work=$(mktemp -d) || exit 2
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
build || fail "the project does not build"
new list protocols >/dev/null || fail "the project does not start"

OLD=$work/old/$(git rev-parse --show-prefix)
unusable=$(prepare_baseline)
copies=
if [ -z "$unusable" ] && [ -n "$has_python" ] && ! copies=$(python_path); then
  unusable=${copies:-has Python modules that could not be located}
fi
OLD_PYTHONPATH=$copies${PYTHONPATH:-}
OLD_PYTHONPATH=${OLD_PYTHONPATH%:}
export OLD OLD_PYTHONPATH
set -- --baseline "cd \"\$OLD\" && PYTHONPATH=\$OLD_PYTHONPATH $program"
if [ -z "$unusable" ]; then
  new compare "$@" --runs 0 --jobs 1 >/dev/null
  [ $? != 2 ] || unusable="cannot be compared with this build"
fi

rm -rf "$findings/hunt"
seed=$(git rev-parse HEAD)
if [ -n "$unusable" ]; then
  set --
  summary="Baseline: none, because the merge base $unusable. Every failure counts as new."
  echo "$summary"
  warn "$summary"
else
  # Most changes are meant to change something, so this only reports.
  new compare "$@" --runs "$runs" --seed "$seed" --scenarios 0 | tee "$work/changes"
  changes=$(grep -E '^[0-9,]+ (of .* differs?|runs? .* identical)\.' "$work/changes" | cut -d. -f1)
  summary="Baseline: the merge base, $(git rev-parse --short "$base"). ${changes:-Runs were not compared}."
fi

tests=0
if [ -d scenarios ]; then
  # A test's short hunt would meet open bugs too. The hunt below can tell those from new ones.
  new run scenarios "$@" ${1:+--search near}
  tests=$?
  case $tests in
    0) result="all pass" ;;
    1) result="FAILED" ;;
    4) result="FAILED, because one is outdated or undecided" ;;
    *) result="FAILED with exit code $tests" ;;
  esac
  summary="$summary
Saved tests: $result."
fi

new hunt "$@" --runs "$runs" --seed "$seed" -o "$findings/hunt"
hunt=$?
# The kind of each caveat that calls for an exit code.
doubts=$(new status "$findings/hunt" --format json 2>/dev/null |
  grep -o '"exit_code":[1-9][0-9]*,"kind":"[^"]*"' | cut -d'"' -f6 | sort -u)
case $hunt:$doubts in
  0:*) result="no new failure in $runs runs" ;;
  1:*) result="FAILED with a new failure. See $findings/hunt" ;;
  4:cannot-tell)
    hunt=$cannot_tell
    result="cannot tell whether a failure is new. Fixing the open bug would settle that. See $findings/hunt"
    warn "The hunt $result."
    [ "$hunt" = 0 ] || result="FAILED, because it $result" ;;
  4:*undeclared*) result="FAILED, because a guarantee is neither declared nor waived. See $findings/hunt" ;;
  4:*) result="FAILED, because too little was checked" ;;
  *) result="FAILED with exit code $hunt" ;;
esac
summary="$summary
Hunt: $result."

printf '\n%s\n' "$summary"
[ -z "${GITHUB_STEP_SUMMARY:-}" ] || printf '%s\n' "$summary" | sed 's/^/- /' >>"$GITHUB_STEP_SUMMARY"
[ "$tests" = 0 ] || [ "$hunt" = 1 ] || exit "$tests"
exit "$hunt"
