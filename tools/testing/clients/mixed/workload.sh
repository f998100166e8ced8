#!/usr/bin/env bash
# workload.sh [SEED [ROUNDS]]: all features at once, against a model of the bytes (tools/testing/src/mixed). rfs's client,
# Hadoop's, WebHDFS and S3 write files that are striped, converted, compressed, shared, encrypted, cached and in snapshots, while
# daemons are killed, stopped and paused, and replicas damaged. The bits of the seed choose the cluster:
#   1 a mount   2 a secure cluster   4 two nameservices with moves   8 PostgreSQL   16 placement on the ring
# With 8 and 16, the store is the stand-in for TiKV. ROUNDS may be minutes, such as 120m: bench/src/cluster/long-run.ts does that.
# With ROUNDS such as 5cuts, each daemon has its own file system (DISK_FS) on a loop device, and each round ends in a real power cut.
seed=${1:-0} rounds=${2:-2}
# The mounts and their loop devices go with this namespace, however the script ends.
if [[ $rounds = *cuts && -z ${OWN_MOUNTS:-} ]]; then OWN_MOUNTS=true exec unshare --mount bash "$0" "$@"; fi
has() { (((seed & $1) == $1)); }
if has 24; then STORE=tikv; elif has 8; then STORE=postgres; fi
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/../security/kms_lib.sh"
source "$here/../s3/s3_lib.sh"
if has 1; then source "$here/../mount/mount_lib.sh"; fi
need curl java
me=$(id -un) placement=default mounted='' web_login=user.name=$(id -un) as_user=()
UP_OPTIONS="--namenodes 3 --archive --kms"
if has 2; then UP_OPTIONS+=" --secure"; fi
if has 4; then UP_OPTIONS+=" --nameservices 2"; fi
if has 16; then placement=ring; fi

# Small blocks and journals, and daemons that find and repair damage within seconds. A long run scans less often.
[[ $rounds = *m ]] && slow=3 || slow=1
touch "$work/excludes"
if [[ $rounds = *cuts ]]; then
  ! has 4 && ! has 8 || wrong "power cuts need one nameservice with a local store"
  for daemon in namenode{1..3} datanode{1..6}; do mount_loop_disk "$work/cluster/$daemon" 2G; done
fi
start_s3 6 "rfs.namenode.placement.policy=$placement" "dfs.hosts.exclude=$work/excludes" \
  dfs.blocksize=262144 dfs.namenode.fs-limits.min-block-size=0 dfs.balancer.getBlocks.min-block-size=1 \
  dfs.namenode.redundancy.interval.seconds=1 dfs.namenode.decommission.interval=1 dfs.namenode.reconstruction.pending.timeout-sec=10 \
  dfs.blockreport.intervalMsec=$((slow * 20000)) dfs.datanode.directoryscan.interval=$((slow * 10))s dfs.datanode.scan.period.hours=$((slow * 15))s \
  dfs.block.scanner.volume.bytes.per.second=8m dfs.client.socket-timeout=8000 rfs.datanode.socket-timeout.min=8s dfs.client.retry.window.base=500 \
  rfs.datanode.trash.interval=2s rfs.conversion.grace=10s rfs.storage.interval=$((slow * 5))s rfs.tiering.interval=$((slow * 8))s \
  rfs.journal.segment.bytes=256k rfs.journal.retained.bytes=1m rfs.events.retained.bytes=256k \
  dfs.datanode.max.locked.memory=8m dfs.namenode.path.based.cache.refresh.interval.ms=3000
xml default.key.acl.{MANAGEMENT,READ,GENERATE_EEK,DECRYPT_EEK}='*' hadoop.kms.blacklist.DECRYPT_EEK=nobody > "$CLUSTER/kms/kms-acls.xml"
if has 2; then
  RFS_TLS_DIRECTORY=$(describe "d['tls']['directory']") CURL_CA_BUNDLE=$(describe "d['tls']['ca']")
  export RFS_TLS_DIRECTORY CURL_CA_BUNDLE
  "$rfs" token create "$me" > /dev/null
  web_login=delegation=$("$rfs" token show "$me.token" --url) as_user=("HADOOP_TOKEN_FILE_LOCATION=$work/$me.token")
fi

while read -ra command; do "$rfs" "${command[@]}" > said 2>&1 || wrong "rfs ${command[*]}: $(cat said)"; done << END
fs -mkdir -p $(echo /mixed/{plain,lz4,both/rs,xor,snap/rs,ruled,zone,logs})
key create mixed
crypto -createZone -keyName mixed -path /mixed/zone
fs -mkdir /mixed/zone/rs
ec -addPolicies -policyFile $here/policies.xml
$(printf 'ec -enablePolicy -policy %s\n' RS-3-2-64k XOR-2-1-32k)
$(printf 'ec -setPolicy -policy RS-3-2-64k -path /mixed/%s/rs\n' both snap zone)
ec -setPolicy -policy XOR-2-1-32k -path /mixed/xor
storage set /mixed/lz4 --compression lz4
storage set /mixed/plain --dedup
$(printf 'storage set /mixed/%s --compression lz4 --dedup\n' both snap)
storagepolicies -setRule -path /mixed/ruled -after 5s -policy COLD -ecPolicy RS-3-2-64k
cacheadmin -addPool mixed
$(printf 'cacheadmin -addDirective -pool mixed -path /mixed/%s\n' lz4 both/rs zone)
dfsadmin -allowSnapshot /mixed/snap
dfsadmin -setSpaceQuota 10g /mixed/both /mixed/snap
END
if has 1; then start_mount mounted /mixed; mounted=$work/mounted; fi
if has 4; then "${keep_moving[@]}" 1000 & mover_pid=$!; fi

UP_PID=$up_pid node "$project/tools/testing/dist/mixed/main.js" "$seed" "$rounds" "$CLUSTER" "$web_login" "$mounted" \
  env "${as_user[@]}" java -Xmx400m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$(jars)" "$here/Files.java" 2> errors |
  tee steps | sed -un '/ round ended /p' ||
  { tail -n 5 errors >&2; tail -n 20 steps >&2; wrong "seed $seed; all steps are in $work/steps"; }
tail -n 1 steps
ok "seed $seed: all bytes, checksums, parity and quotas were right, and all space was freed"
same "$(grep -rhE 'AssertionError|"level":"fatal"' "$CLUSTER/logs" | head -n 3)" "" "no daemon has logged a bug"
same "$(grep -rhE '"level":"error".*(this member is not healthy|(store|journal) is damaged)|kept the damaged files' "$CLUSTER/logs" | head -n 3)" "" \
  "no namenode has reported damage or a divergence"
