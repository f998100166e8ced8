#!/usr/bin/env bash
# missing-packages.sh [--all]: prints the Debian packages of the programs that run.sh needs and that are not installed.
need() { command -v "$1" > /dev/null || echo "$2"; }

need "${CHROMIUM:-chromium}" chromium
need curl curl
need fusermount3 fuse3
need gcc build-essential
need git git
need go golang-go
need ip iproute2
need javac openjdk-17-jdk-headless
need kadmin.local krb5-admin-server
need kinit krb5-user
need krb5kdc krb5-kdc
need mvn maven
need nft nftables
need openssl openssl
need pgrep procps
ls /usr/lib/postgresql/*/bin/initdb > /dev/null 2>&1 || need initdb postgresql
[ -x /usr/sbin/pgbouncer ] || need pgbouncer pgbouncer
need rsync rsync
need script bsdutils
need setfattr attr
need sqlite3 sqlite3
need strace strace
python3 -c 'import ensurepip, venv' 2> /dev/null || echo python3-venv
if [ "${1:-}" = --all ]; then
  need debootstrap debootstrap
  need faketime faketime
  need mkfs.ext4 e2fsprogs
  need nfs-cat libnfs-utils
  need podman podman
  need runc runc
  need promtool prometheus
  need rclone rclone
  need restic restic
  need /usr/sbin/slapd slapd
fi
