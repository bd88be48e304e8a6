#!/usr/bin/env bash
# After `make test`, cli/stampede is up to date. It is the whole command if that was built before, and else
# stampede-vsr. The test runs the real Makefile with a cmake that writes text files.
set -euo pipefail
tree=$(realpath "$(dirname "$0")/..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'echo "failed in line $LINENO" >&2' ERR
cd "$work"
ln -s "$tree/Makefile" "$tree/tools" .
mkdir -p build/release/{cli,protocols}
command=build/release/cli/stampede
cat >cmake <<'SCRIPT'
#!/usr/bin/env bash
case ${*: -1} in
  stampede) echo "whole $EDIT" >build/release/cli/stampede ;;
  stampede_short_tests) echo "stand-in $EDIT" >build/release/protocols/stampede-vsr ;;
esac
SCRIPT
chmod +x cmake
make_test() { PATH=$work:$PATH MAKEFLAGS= make -o configure-test test PRESET=release CTEST=true CHECK_SKIPS=true "$@"; }

make_test EDIT=1
[[ $(<$command) == "stand-in 1" ]]
make_test EDIT=2
[[ $(<$command) == "stand-in 2" ]]
EDIT=2 ./cmake --target stampede
make_test EDIT=3
[[ $(<$command) == "whole 3" ]]
