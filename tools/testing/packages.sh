#!/usr/bin/env bash
# packages.sh check|install ci|release|all: finds the Debian packages that a tier of the tests needs and that are not
# installed. `install` installs them if it runs as root and has apt. Otherwise the script names them, and fails.
# It also checks the versions of the toolchains, which are newer than Debian's and which it does not install.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
action=$1 tier=$2 missing=() python=$(< .python-version)
need() { command -v "$1" > /dev/null || missing+=("$2"); }

# toolchain NAME MINIMUM COMMAND...: checks the first version number that the command prints
outdated=()
toolchain() {
  local found
  found=$("${@:3}" 2> /dev/null | grep -oP '\d+(\.\d+)+|\d+' | sed -n 1p) || true
  printf '%s\n' "$2" "${found:-0}" | sort --version-sort --check=quiet || outdated+=("$1 $2 is required (found: ${found:-none}).")
}

toolchain Java 25 javac -version
toolchain Maven 3.10 mvn --batch-mode --quiet --version
toolchain Python "$python" "python$python" --version
toolchain Go 1.27 go env GOVERSION
toolchain GCC 16 gcc -dumpfullversion
[ "$tier" != all ] || toolchain Rust 1.100 cargo --version
[ ${#outdated[@]} = 0 ] || { printf '%s\n' "${outdated[@]}" >&2; exit 1; }

need "${CHROMIUM:-chromium}" chromium
need curl curl
need fish fish
need fusermount3 fuse3
need make build-essential
need git git
need ip iproute2
need kadmin.local krb5-admin-server
need kinit krb5-user
need krb5kdc krb5-kdc
need nft nftables
need openssl openssl
need pgrep procps
ls /usr/lib/postgresql/*/bin/initdb > /dev/null 2>&1 || need initdb postgresql
[ -x /usr/sbin/pgbouncer ] || need pgbouncer pgbouncer
need rsync rsync
need script bsdutils
need setfattr attr
need shellcheck shellcheck
need sqlite3 sqlite3
need strace strace
need zsh zsh
if [ "$tier" != ci ]; then
  need debootstrap debootstrap
  need faketime faketime
  need keyctl keyutils
  need mkfs.ext4 e2fsprogs
  need mkfs.xfs xfsprogs
  need nfs-cat libnfs-utils
  # Old clients need it, beside the default JDK.
  tools/testing/compat/java-home.sh hadoop-tests > /dev/null 2>&1 || missing+=(openjdk-17-jdk-headless)
  need podman podman
  need runc runc
  need promtool prometheus
  need qemu-aarch64-static qemu-user-static
  [ -e /usr/aarch64-linux-gnu/lib/libstdc++.so.6 ] || missing+=(libstdc++6-arm64-cross)
  [ -e /usr/aarch64-linux-gnu/lib/libatomic.so.1 ] || missing+=(libatomic1-arm64-cross)
  need rclone rclone
  need restic restic
  need /usr/sbin/slapd slapd
  need unzip unzip
fi

[ ${#missing[@]} -gt 0 ] || exit 0
if [ "$action" = install ] && [ "$(id -u)" = 0 ] && command -v apt-get > /dev/null; then
  apt-get update
  DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "${missing[@]}"
else
  echo "Programs are missing. On Debian: apt-get install ${missing[*]}" >&2
  exit 1
fi
