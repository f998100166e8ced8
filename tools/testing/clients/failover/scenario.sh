#!/usr/bin/env bash
# scenario.sh SCENARIO [COUNT]: clients of every kind write without pause while namenodes are killed, hang, transfer
# leadership ... (failover/scenarios.py). FAILOVER_LIMIT_MS: the time after a kill within which the first write must be
# acknowledged. CLIENTS: which of the clients write.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need go
scenario=${1:-kill}
count=${2:-3}
python=$("$clients/venv.sh" native "hdfs-native==0.14.7")
go_writer=$work/go-writer
(cd "$here" && go build -o "$go_writer" .)
namenodes=3
[ "$scenario" != each_in_turn ] || namenodes=2+1
UP_OPTIONS="--namenodes ${NAMENODES:-$namenodes}"
[ "$scenario" != upgrade ] || { rfs=${OLD_RFS:?run upgrade.sh}; UP_OPTIONS+=" --no-restart"; }
# Hadoop's client leaves a silent namenode only after this time. The other libraries need a namenode that stays up.
[ "$scenario" != frozen ] || export RPC_TIMEOUT_MS=${RPC_TIMEOUT_MS:-1000} CLIENTS=${CLIENTS:-java-all java-one native-one go-one web-one}
case $scenario in torn_tail | lost_directory | full_disk) daemons_may_exit=1 ;; esac
if [ "$scenario" = full_disk ]; then
  export SMALL_DISK=$work/cluster/namenode3
  if [ -n "${DISK_FS:-}" ]; then mount_loop_disk "$SMALL_DISK" 300M
  else
    mkdir -p "$SMALL_DISK"
    mount -t tmpfs -o size=48m none "$SMALL_DISK" || wrong "a small disk cannot be mounted: run this as root"
    disks+=("$SMALL_DISK")
  fi
fi
# Lost replicas are replaced quickly, so that the final check does not take long.
start_cluster 3 dfs.namenode.redundancy.interval.seconds=1s dfs.namenode.replication.work.multiplier.per.iteration=100 dfs.namenode.replication.max-streams=20 dfs.namenode.replication.max-streams-hard-limit=40 dfs.namenode.reconstruction.pending.timeout-sec=5s
classes=$(jars)
mkdir "$work/classes"
javac -cp "$classes" -d "$work/classes" "$here/Writer.java"
export CLASSPATH=$work/classes:$classes PYTHONDONTWRITEBYTECODE=1
"$python" "$here/run.py" "$scenario" "$count" "$work" "$CLUSTER" "$rfs" "$go_writer"
