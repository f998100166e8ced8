#!/usr/bin/env bash
# history.sh SEED [VARIANT [FAULT...]]: Hadoop's client and ours work on the same registers and files while the network fails, and
# their history must be linearizable. Both must make progress during each fault. The variants are in variants_lib.sh, and the faults
# in faults_lib.sh; by default the seed selects five. FAULT_S is the least duration of each. Needs root.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/hosts_lib.sh"
source "$here/variants_lib.sh"
source "$here/faults_lib.sh"
need java javac
seed=$1 variant=${2:-plain} faults=("${@:3}")
[ ${#faults[@]} -gt 0 ] || draw_faults "$seed"
histories=("$work/hadoop.history" "$work/typescript.history")
mirrored=(hdfs://cluster/history hdfs://spare:8020/history)

start_clients() {
  local class_path
  class_path=$work:$(CONF=$HOSTS_DIR/conf jars)
  javac -cp "$class_path" -d "$work" "$here/History.java"
  client fs -mkdir -p /history/files /history/registers/{a,b,newest}/initial
  touch "${histories[@]}"
  hosts start client hadoop java -Xmx400m "${SMALL_JVM[@]}" ${KRB5_CONFIG:+"-Djava.security.krb5.conf=$KRB5_CONFIG"} -cp "$class_path" \
    History "$seed" "${histories[0]}" "$work/stop"
  hosts start client typescript node "$here/history.mjs" "$seed" "${histories[1]}" "$work/stop" "${namenodes[@]}"
}

# await_swaps: waits until each client has changed a register with a request that it begins from now on
await_swaps() {
  local history name now_us
  now_us=$(python3 -c 'import time; print(time.monotonic_ns() // 1000)')
  has_swapped() {
    ! has_ended client "$name" || wrong "the client has ended: $(tail -n 20 "$HOSTS_DIR/client/$name.log")"
    awk -F '\t' -v now="$now_us" '$1 > now && $4 == "swap" && $7 == "true" { found = 1 } END { exit !found }' "$history"
  }
  for history in "${histories[@]}"; do name=$(basename "$history" .history); wait_for has_swapped; done
}

# Directories change their nameservice during each fault. The fault may make a move fail.
moves=0
start_moves() {
  local owners=(ns2 cluster) path
  for path in registers/a files; do
    hosts start client moves "$rfs" federation move "/history/$path" "${owners[moves % 2]}"
  done
  moves=$((moves + 1))
}

# play FAULT
play() {
  local host began
  wait_for leader > "$work/leader"
  host=$(cat "$work/leader")
  [ "$variant" != federation ] || start_moves
  "fault_$1" "$host"
  began=$SECONDS
  await_swaps
  ok "$1, while $host leads: both clients have changed a register within $((SECONDS - began + 1)) s"
  sleep "${FAULT_S:-6}"
  end_fault
  await_swaps
}

# The clients read all their files once more before they end.
stop_clients() {
  local name
  touch "$work/stop"
  for name in hadoop typescript; do await_log client "$name" '^finished$'; done
}

# Each snapshot must be a state that the source has had, so each register has exactly one value.
check_mirror() {
  local snapshots
  hosts signal spare mirror TERM
  wait_for has_ended spare mirror
  hosts on spare "$rfs" mirror --once "${mirrored[@]}" > /dev/null
  hosts on spare "$rfs" mirror verify "${mirrored[@]}" > "$work/said" || wrong "the mirror differs: $(cat "$work/said")"
  snapshots=$(client fs -ls -C "${mirrored[1]}/.snapshot" | wc -l)
  [ "$snapshots" -ge 3 ] || wrong "the mirror has made only $snapshots snapshots: $(tail "$HOSTS_DIR/spare/mirror.log")"
  same "$(client fs -ls -C "${mirrored[1]}/.snapshot/*/registers/*" | xargs dirname | uniq -u | wc -l)" $((3 * snapshots)) \
    "the mirror equals its source, and each of its $snapshots snapshots has one value in each register"
}

# With Hadoop's default timeouts of one and two minutes, a client would sleep through a whole fault.
start_variant "$variant" dfs.heartbeat.interval=1 ipc.client.rpc-timeout.ms=4000 ipc.ping.interval=4000 ipc.client.connect.timeout=2000 \
  dfs.client.socket-timeout=3000 rfs.datanode.socket-timeout.min=3s dfs.client.failover.sleep.max.millis=1000 dfs.client.retry.window.base=300 \
  dfs.client.block.write.replace-datanode-on-failure.best-effort=true dfs.client.write.exclude.nodes.cache.expiry.interval.millis=5000
start_clients
[ "$variant" != mirror ] || hosts start spare mirror "$rfs" mirror --interval 2s "${mirrored[@]}"
await_swaps
for fault in "${faults[@]}"; do play "$fault"; done
stop_clients
node "$project/tools/testing/dist/histories/main.js" "${histories[@]}" || wrong "$0 $seed $variant ${faults[*]}"
[ "$variant" != mirror ] || check_mirror
[ "$variant" != federation ] || logged client moves '^Moved ' || wrong "no move has succeeded: $(cat "$HOSTS_DIR/client/moves.log")"
no_daemon_has_failed
