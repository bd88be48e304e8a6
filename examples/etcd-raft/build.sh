#!/usr/bin/env bash
# build.sh OUT builds the node; build.sh vet checks it. Debian has Go's libraries as sources in a GOPATH, not as
# modules, so this puts Stampede's package into one too.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
if ! command -v go >/dev/null || [[ ! -d /usr/share/gocode/src/go.etcd.io/etcd/raft ]]; then
  echo "This example needs: apt-get install golang-go golang-etcd-server-dev" >&2
  exit 2
fi
package=$here/../../go
[[ -f $package/guard.go ]] || package=$here/../../../../stampede/go  # as installed
if [[ ! -f $package/guard.go ]]; then  # in a copy of this folder
  command=$(command -v "${STAMPEDE:-stampede}") || { echo "This example needs stampede on the PATH" >&2; exit 2; }
  package=$(dirname "$(realpath "$command")")/../share/stampede/go
fi
path=${XDG_CACHE_HOME:-$HOME/.cache}/stampede-gopath/$(cksum <<<"$package" | cut -d' ' -f1)
mkdir -p "$path/src"
ln -sfn "$package" "$path/src/stampede"
export GO111MODULE=off GOFLAGS= GOPATH=$path:/usr/share/gocode
if [[ ${1:?usage: build.sh OUT} == vet ]]; then
  go vet "$here"/*.go
else
  go build -o "$1" "$here"/*.go
fi
