#!/usr/bin/env bash
# Checks the sources in Python, Go and Rust: ruff, mypy, gofmt, go vet, rustfmt and clippy.
set -euo pipefail
cd "$(dirname "$0")/.."

# Debian 12 has no ruff. Its versions format differently, so this takes one.
version=0.16.9
ruff=build/ruff-$version/bin/ruff
if [[ $(ruff --version 2>/dev/null) == "ruff $version" ]]; then
  ruff=ruff
elif [[ ! -x $ruff ]]; then
  if command -v micromamba >/dev/null; then
    micromamba create -q -y -p "$PWD/build/ruff-$version" -c conda-forge "ruff=$version" >/dev/null || true
  else
    /usr/bin/python3 -m venv "build/ruff-$version" && "build/ruff-$version/bin/pip" install -q "ruff==$version" || true
  fi
  if [[ ! -x $ruff ]]; then
    echo "ruff $version is missing, and neither micromamba nor pip could install it. Put it on the PATH." >&2
    exit 1
  fi
fi

mapfile -t python < <(git ls-files --cached --others --exclude-standard '*.py')
"$ruff" check --no-cache --quiet --config ruff.toml "${python[@]}"
"$ruff" format --no-cache --quiet --diff --config ruff.toml "${python[@]}"
# Tests need no annotations. Files that are called node.py take a call each.
typed() { MYPYPATH=python mypy --strict --ignore-missing-imports --no-error-summary --cache-dir build/mypy "$@"; }
typed python/stampede examples/pysyncobj/*.py
typed app/cli/templates/python/node.py
typed examples/multi-paxos/node.py
typed tests/nodes/maelstrom/node.py
typed tests/nodes/maelstrom/challenges.py
# Debian's redis-py has no annotations.
for client in app/cli/templates/binary examples/redis; do typed --disable-error-code import $client/client.py; done
for client in examples/{etcd,nats,postgresql,raft-service,rust-tokio,trophies/*}/client.py examples/etcd/revisions.py; do typed "$client"; done
typed examples/cluster/*.py examples/five-systems/*.py tests/ways/store.py tools/{check_skips,contract,lint,make_wheel,slowest_tests}.py
typed tools/bench/findings/*.py tools/bench/findings/subjects/*.py
typed tools/bench/{baseline,interfaces,mutants,service_hunts}.py tools/bench/regressions/*.py tools/bench/regressions/service/*.py
typed --disable-error-code import examples/payments/*.py

unformatted=$(git ls-files --cached --others --exclude-standard '*.go' | xargs gofmt -l)
[[ -z $unformatted ]] || { echo "gofmt would change: $unformatted" >&2; exit 1; }
(cd go && go vet ./...)
(cd tests/ways/go && go vet ./...)
(cd tests/nodes/go && go vet .)
(cd tests/nodes/binaries/go && go vet .)
examples/etcd-raft/build.sh vet
examples/raft-service/build.sh vet
GO111MODULE=off GOPATH=/usr/share/gocode go vet examples/cluster/etcd_load.go

# Debian's Rust, because other versions have other lints. `cargo clippy` would prefer rustup's.
# Cargo writes a lock file beside the sources, so it gets copies.
check_rust() (
  cd "build/rust/$1" && PATH=/usr/bin:$PATH
  cargo-fmt --all -- --check
  cargo-clippy clippy --quiet --offline --workspace --target-dir ../target -- -D warnings
)
for folder in adapters/hosted/library/rust app/cli/templates/library-rust/standin examples/rust-tokio; do
  copy=build/rust/$(basename $folder)
  rm -rf "$copy" && mkdir -p "$copy/.cargo"
  tar -C $folder --exclude build --exclude Cargo.lock -c . | tar -C "$copy" -x
  cp examples/rust-tokio/debian.toml "$copy/.cargo/config.toml"
  echo '[workspace]' >>"$copy/Cargo.toml"
  check_rust "$(basename $folder)"
done
# The rest of the template builds only against an installed Stampede, so package.Library.rust compiles it.
/usr/bin/rustfmt --edition 2021 --check app/cli/templates/library-rust/{build.rs,src/*.rs,tests/*.rs}
