#!/usr/bin/env bash
# Installs the wheel in a bare system that has only Python, and finds a planted bug there with pytest.
#   tests/package/wheel.sh WHEEL
set -euo pipefail
wheel=$(realpath "$1")
target=test-wheel
. "$(dirname "$0")/bare_system.sh"
make_bare_system

in_chroot apt-get update -qq
add_packages python3-venv python3-pytest
cp "$wheel" "$root"
in_chroot_with_proc '
  python3 -m venv --system-site-packages /venv
  /venv/bin/pip install --quiet --no-index /*.whl
  /venv/bin/stampede new store --language go
  /venv/bin/stampede new mine --language python
  cd mine
  /venv/bin/python -m pytest -v | tee said
  grep -q "test_checks_notice_the_planted_defect PASSED" said
  grep -q "3 passed" said'
echo 'make test-wheel: passed'
