#!/usr/bin/env bash
# mirror.sh [DIRECTION...]: rfs mirror, killed at every step under random changes, then a promotion and the way back. The directions
# are rfs-rfs, rfs-apache and apache-rfs, and all by default. SEED selects the changes.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
directions=${*:-rfs-rfs rfs-apache apache-rfs}
settings=(dfs.replication=1 dfs.heartbeat.interval=1 dfs.namenode.fs-limits.min-block-size=16)

cleanup() { [ ! -d "$work/apache" ] || "$compat/apache.sh" down "$work/apache"; }
start_cluster 1 "${settings[@]}"
declare -A authority=([rfs]=$(describe "d['namenodes'][0]['rpc']"))
if [[ $directions = *apache* ]]; then
  authority[apache]=$("$compat/apache.sh" up "$work/apache" 1 "${settings[@]}" | sed 's#.*hdfs=hdfs://\([^ ]*\).*#\1#')
fi

for direction in $directions; do
  node "$project/features/mirror/dist/tests/main.js" "${authority[${direction%-*}]}" "${authority[${direction#*-}]}" "/$direction" "${SEED:-1}" ||
    wrong "SEED=${SEED:-1} $0 $direction"
done
