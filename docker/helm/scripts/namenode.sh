#!/bin/sh
# namenode.sh COMMAND [ARGUMENT...]: runs `rfs namenode` or `rfs restore` with the identity of this pod.
set -eu
# The secret must belong to the daemon's user.
install -m 600 /secret/cluster-secret /tmp/cluster-secret
number=${POD##*-}
set -- "$@" --id "nn$number"
if [ -n "${NAMESERVICE:-}" ]; then
  set -- "$@" -D "dfs.nameservice.id=$NAMESERVICE" -D "dfs.namenode.rpc-address=$DAEMON_HOST:8020" \
    -D "dfs.namenode.$SCHEME-address=$DAEMON_HOST:9870" -D "rfs.raft.peers=$PEERS" -D "rfs.federation.root=$ROOT_GROUP"
fi
if [ "$1" = namenode ] && [ "$number" = 0 ]; then
  # nn0 creates the file system, unless another member has one.
  set -- "$@" --bootstrap -D rfs.namenode.format.needs-all-members=true
  [ -z "${NAMESERVICE:-}" ] || until rfs federation add "$DAEMON_HOST:8020"; do sleep 5; done &
fi
[ ! -d /backups ] || set -- "$@" -D rfs.backup.dir=/backups
exec rfs "$@"
