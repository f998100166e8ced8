#!/usr/bin/env bash
# A real Prometheus scrapes a cluster under load. Every panel of the dashboards must show something, and every alert must
# fire because its fault is caused here.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need gcc prometheus promtool
# A datanode that has lost its only disk ends.
daemons_may_exit=1
gcc -std=c23 -shared -fPIC -O1 -o "$work/faulty_disk.so" "$clients/disks/faulty_disk.c" -ldl
rules=$project/docker/prometheus
promtool check config "$rules/prometheus.yml" > "$work/config" || { cat "$work/config" >&2; wrong "the configuration of Prometheus"; }
promtool test rules "$here/read_load.yml" >&2 || wrong "the alert for a namenode that reads saturate"

for number in 1 2 3; do
  disk=$work/cluster/datanode$number
  mkdir -p "$disk"
  mount -t tmpfs -o size=256m none "$disk" || wrong "a small disk cannot be mounted: run this as root"
  disks+=("$disk")
done

# Every audit log is full, datanodes count as dead after 12 s, and few changes may wait. With larger blocks, two that are
# being written would reserve a whole disk.
UP_OPTIONS="--namenodes 3 --no-restart" start_cluster 3 rfs.audit.file=/dev/full dfs.heartbeat.interval=1 \
  dfs.namenode.heartbeat.recheck-interval=1000 dfs.replication=3 dfs.blocksize=1m rfs.raft.proposals.max-bytes=1m
for each in namenodes datanodes; do
  address=$(describe "d['$each'][0]['http']")
  curl -sf "http://$address/metrics" | promtool check metrics || wrong "the metrics of the $each"
done
ok "promtool accepts the metrics of both daemons"
python3 "$here/monitoring.py" "$project" "$work" "$DESCRIPTION" "$rfs"
