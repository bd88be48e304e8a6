#!/usr/bin/env bash
# Builds build/service, with any flags for `go build`. `build.sh vet` checks the sources instead.
set -euo pipefail
cd "$(dirname "$0")"
if ! command -v go >/dev/null || [[ ! -d /usr/share/gocode/src/github.com/hashicorp/raft-boltdb ]]; then
  echo "This example needs: apt-get install golang-go golang-github-hashicorp-raft{,-boltdb}-dev" >&2
  exit 2
fi
# Debian has Go's libraries as sources in a GOPATH, not as modules.
export GO111MODULE=off GOFLAGS= GOPATH=/usr/share/gocode
if [[ ${1:-} == vet ]]; then
  go vet ./*.go
else
  go build -o build/service "$@" ./*.go
fi
