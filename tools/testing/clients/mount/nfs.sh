#!/usr/bin/env bash
# Apache's NFS gateway in front of rfs, as in docs/use/mount.md#nfs-gateway, with the NFS client of libnfs.
# The gateway listens on all addresses and needs port 111. So the script runs as root in a network namespace of its own.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need ip nfs-cat unshare
cache=${RFS_CLIENTS_CACHE:-$HOME/.cache/rfs-clients}/nfs-3.4.3
[ -d "$cache/lib" ] || {
  mkdir -p "$cache"
  maven -f "$here/nfs/pom.xml" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$cache/new"
  mv "$cache/new" "$cache/lib"
}
"$compat/setup.sh" > /dev/null
[ -n "${IN_NAMESPACE:-}" ] || { IN_NAMESPACE=1 unshare --net bash "$0"; exit; }
ip link set lo up

UP_OPTIONS="--namenodes 3"
start_cluster 1 dfs.replication=1 dfs.blocksize=4m 'hadoop.proxyuser.root.hosts=*' 'hadoop.proxyuser.root.groups=*'
# The gateway does not start without a directory for its web pages.
mkdir -p "$work/gateway/webapps/nfs3"
java=(java -Xmx500m -XX:TieredStopAtLevel=1 -cp "$(jars):$work/gateway:$cache/lib/*")
"${java[@]}" org.apache.hadoop.portmap.Portmap > "$work/portmap.log" 2>&1 &
servers=($!)
cleanup() { kill -9 "${servers[@]}" 2> /dev/null || true; }
listens() { (exec 3<> "/dev/tcp/127.0.0.1/$1") 2> /dev/null; }
wait_for listens 111
"${java[@]}" org.apache.hadoop.hdfs.nfs.nfs3.Nfs3 > "$work/gateway.log" 2>&1 &
servers+=($!)
is_up() { kill -0 "${servers[1]}" 2> /dev/null || wrong "the gateway: $(tail -n 20 "$work/gateway.log")"; listens 2049; }
wait_for is_up

# url PATH [USER]: libnfs mounts the directory of the path, and the gateway exports only "/".
url() { echo "nfs://127.0.0.1/$1?nfsport=2049&mountport=4242&version=3&uid=$(id -u "${2:-root}")&gid=$(id -g "${2:-root}")"; }
"$rfs" fs -chmod 1777 /
random_bytes 10 > "$work/data"
"$rfs" fs -put "$work/data" /old
# The gateway answers ACCESS with all rights of the user, and libnfs 4 wants only those that it has asked for.
"$rfs" fs -chmod 444 /old
same "$(timeout 60 nfs-cat "$(url /old)" | digest)" "$(digest < "$work/data")" "Apache's NFS gateway reads a file"
timeout 60 python3 "$here/nfs/put.py" "$(url /new daemon)" < "$work/data"
same "$("$rfs" fs -cat /new | digest) $("$rfs" fs -stat %u /new)" "$(digest < "$work/data") daemon" "it writes a file as the user of the client"
same "$(timeout 60 nfs-ls "$(url "")" | awk '{print $NF}' | grep -v '^\.' | sort | xargs)" "new old" "it lists a directory"
"$rfs" fs -chmod 400 /old
! timeout 60 nfs-cat "$(url /old daemon)" > "$work/denied" 2>&1 || wrong "a user has read a file without permission"
ok "permissions count"
kill -9 "$(describe "next(n['pid'] for n in d['namenodes'] if n['state'] == 'active')")"
timeout 60 python3 "$here/nfs/put.py" "$(url /later)" < "$work/data"
"$rfs" fs -chmod 444 /later
same "$(timeout 60 nfs-cat "$(url /later)" | digest)" "$(digest < "$work/data")" "it goes on after the leader is killed"
