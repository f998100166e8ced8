#!/usr/bin/env bash
# three_machines.sh [VERSION...]: follows docs/start/three-machines.md, with the commands and files of that page. Needs root.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$here/machines_lib.sh"
need openssl
use_spark 4.3.0
cleanup() { power_off_all; }

# block STEP [NUMBER]: the first block of code in that step of the page, or the one with this number
block() {
  awk -v step="**$1. " -v wanted="${2:-1}" '
    /^\*\*[0-9]+\. / { on = index($0, step) == 1 }
    on && /^    / { if (!inside) count++; inside = 1; if (count == wanted) { print substr($0, 5); found = 1 }; next }
    /./ { inside = 0 }
    END { if (!found) { print "the page has no block " wanted " in step " step > "/dev/stderr"; exit 1 } }
  ' "$project/docs/start/three-machines.md"
}

# follow STEP MACHINE...: runs the commands of the standard input with `on`. Their output stays in $work/said.
follow() { on "${@:2}" > "$work/said" 2>&1 || wrong "step $1 on ${*: -1}: $(tail -n 30 "$work/said")"; }

# as_rfs MACHINE COMMANDS: runs them in the shell that step 6 opens
as_rfs() { { block 6 | sed -n 1p; echo "$2"; } | on "$1"; }

scp() { cp -p "${@:1:$#-1}" "$work/$(tr -d : <<< "${*: -1}")/home/admin/"; }

install() {
  local name
  # lib.sh has packed the program.
  (cd "$work" && eval "$(block 1 | grep -v 'npm run package')")
  for name in "${MACHINES[@]}"; do
    block 1 2 | follow 1 --online "$name"
    block 2 1 > "$work/$name/etc/rfs/core-site.xml"
    block 2 2 > "$work/$name/etc/rfs/hdfs-site.xml"
    mkdir -p "$work/$name/etc/systemd/system"
    block 3 > "$work/$name/etc/systemd/system/rfs-namenode.service"
    block 3 | sed s/namenode/datanode/g > "$work/$name/etc/systemd/system/rfs-datanode.service"
  done
  [ -s "$work/node1/local/share/man/man1/rfs-fs.1" ] || wrong "no manual page for rfs fs"
  ok "$node: steps 1 to 3 install rfs on three machines"
}

all_serve() {
  [ "$(as_rfs node1 'rfs haadmin -status --json' | grep -o '"votes": *true' | wc -l)" = 3 ] &&
    as_rfs node1 'rfs dfsadmin -report' | grep 'Live datanodes (3)' > /dev/null
} 2> /dev/null

start() {
  local name bootstrap
  block 4 | follow 4 node1 &
  bootstrap=$!
  wait_for grep -q 'namenode serves' "$work/said" || wrong "step 4: $(cat "$work/said")"
  pkill -INT --ns "${init[node1]}" --nslist pid --full -- --bootstrap
  wait $bootstrap
  for name in "${MACHINES[@]}"; do block 5 | follow 5 "$name"; done
  wait_for all_serve || wrong "the cluster is not complete: $(tail -n 5 "$work"/node?/var/log/rfs-*)"
  ok "$node: steps 4 and 5 start three namenodes that vote, and three datanodes"
}

use() {
  # The whole benchmark would take a minute, and write gigabytes.
  { block 6 | sed 's/^rfs bench \//& --seconds 0.2/'; block 7; } | follow '6 or 7' node2
  ! as_rfs node3 'rfs dfsadmin -listDeleted /' | grep rfs- || wrong "the files of rfs bench or rfs doctor are retained"
  same "$(as_rfs node3 'rfs fs -stat %u /user/ann')" ann "$node: steps 6 and 7 check the cluster and let a user in"
}

# spark STATEMENT: runs it as ann, with the network, the host names and the configuration of node1
spark() {
  HADOOP_USER_NAME=ann HADOOP_CONF_DIR=$work/node1/etc/rfs SPARK_LOCAL_IP=127.0.0.1 PYSPARK_PYTHON=$python \
    nsenter --target "${init[node1]}" --net --uts unshare --mount sh -ec 'mount --bind "$0" /etc/hosts; exec "$@"' "$work/node1/etc/hosts" \
    "$python" -c "from pyspark.sql import SparkSession; spark = SparkSession.builder.getOrCreate(); $1" 2> "$work/spark.log" ||
    wrong "Spark: $(tail -n 30 "$work/spark.log")"
}

survive_power_cut() {
  local name
  spark "spark.range(1_000_000).repartition(50).write.parquet('numbers')"
  cut_power
  for name in "${MACHINES[@]}"; do block 5 | follow 5 "$name"; done
  wait_for all_serve || wrong "the cluster has not returned: $(tail -n 5 "$work"/node?/var/log/rfs-*)"
  same "$(spark "print(*spark.read.parquet('numbers').selectExpr('count(*)', 'sum(id)').first())")" '1000000 499999500000' \
    "$node: a power cut of all machines right after a Spark job loses no row"
  as_rfs node1 'rfs dfsadmin -safemode wait; rfs fsck /' > "$work/fsck" || wrong "fsck after the power cut: $(cat "$work/fsck")"
}

lose_leader() {
  local leader other
  as_rfs node1 'echo before | rfs fs -put - /before'
  leader=node$(as_rfs node1 'rfs haadmin -status' | sed -nE '1s/.*\bnn([1-3])\b.*/\1/p')
  other=node$((${leader#node} % 3 + 1))
  power_off "$leader"
  same "$(as_rfs "$other" 'echo after | rfs fs -put - /after; rfs fs -cat /before /after')" $'before\nafter' \
    "$node: files are read and written without the machine of the leader"
}

for version in "${versions[@]}"; do
  start_machines "$version"
  node="Node.js $(on node1 <<< 'node --version')"
  install
  start
  use
  survive_power_cut
  lose_leader
  power_off_all
  rm -r "$work"/node?{,.disk}
done
