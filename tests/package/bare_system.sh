# Sourced by the tests that need a bare Debian, with `target` set to their target of make. It ends the test with a
# note where there can be none. Root on Debian must get one.

not_tried() {
  echo "make $target: NOT TRIED, $1"
  exit 0
}

[[ -r /etc/debian_version ]] || not_tried "this is not a Debian system"
[[ $(id -u) -eq 0 ]] || not_tried "a chroot needs root"

# Installs the Debian release $1, or else that of this machine, in $root, which goes when the test ends.
make_bare_system() {
  codename=$(. /etc/os-release && echo "${VERSION_CODENAME:-}")
  # As apt of this machine has it: one mirror has the base system, others have updates.
  mirror=$(apt-get indextargets --format '$(REPO_URI)' \
             'Created-By: Packages' "Codename: $codename" 'Component: main' | head -n 1)
  [[ -n $mirror ]] || { echo "apt knows no mirror of $codename: run apt-get update" >&2; exit 1; }
  codename=${1:-$codename}

  root=$(mktemp -d)
  chmod 755 "$root"  # as the root of any system: apt reads as another user
  clean_up() { rm -rf --one-file-system "$root"; }
  trap clean_up EXIT
  # Debootstrap takes a minute, so its result is kept.
  kept=${XDG_CACHE_HOME:-$HOME/.cache}/stampede/bare-$codename-$(cksum <<<"$mirror" | cut -d ' ' -f 1).tar
  if [[ -f $kept ]]; then
    tar -xpf "$kept" -C "$root"
    return
  fi
  said=$(debootstrap --variant=minbase "$codename" "$root" "$mirror" 2>&1) || { tail -n 20 <<<"$said" >&2; exit 1; }
  mkdir -p "$(dirname "$kept")"
  tar -cf "$kept.$$" -C "$root" --exclude='./var/cache/apt/archives/*.deb' . && mv "$kept.$$" "$kept"
}

in_chroot() { chroot "$root" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive "$@"; }
# Runs a script. The command and its nodes read /proc, and tests open terminals. The mounts end with their namespace.
in_chroot_with_proc() {
  unshare --mount sh -ec 'mount --bind "$0" "$0"; mount -t proc proc "$0/proc"
    mount -t devpts -o newinstance devpts "$0/dev/pts"
    exec chroot "$0" env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin sh -ec "$1"' "$root" "$1"
}
add_packages() { in_chroot apt-get install -y -qq --no-install-recommends "$@" >/dev/null; }
