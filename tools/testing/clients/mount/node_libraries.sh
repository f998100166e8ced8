#!/usr/bin/env bash
# Libraries that take an `fs` get that of rfs-hdfs-client. git and diff check their work through a mount.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/mount_lib.sh"
need git
libraries=$(from_npm isomorphic-git@1.45.16 tar-fs@3.1.5 fast-glob@3.3.3)
start_cluster 1 dfs.replication=1 rfs.namenode.symlinks.enabled=true
git init -q -b main "$work/origin"
cd "$work/origin"
cp -r "$project/client/src" .
random_bytes 3 > large
install -m 755 /dev/null tool
ln -s src/index.ts link
for round in 1 2 3; do
  seq $((round * 1000)) > numbers
  git add .; git -c user.name=a -c user.email=a@example.com commit -qm $round
done
node "$here/node_libraries.mjs" "$libraries" "$work"

start_mount m /
git -C "$work/m/clone" fsck --strict
same "$(git -C "$work/m/clone" log --format=%s | xargs)" "4 3 2 1" "git fsck accepts the clone and the commit of isomorphic-git"
same "$(git -C "$work/m/clone" status --short)" "" "git finds the working tree unchanged"
listing() { (cd "$1" && find . -mindepth 1 -path ./.git -prune -o -printf '%p %y %l\n' \( -type l -o -printf '%p %m\n' \) | sort); }
for copy in "$work/m/extracted" "$work/repacked"; do
  diff -r --no-dereference --exclude .git "$work/origin" "$copy"
  same "$(listing "$copy")" "$(listing "$work/origin")" "tar-fs keeps the contents, modes and links in ${copy##*/}"
done
no_bugs
