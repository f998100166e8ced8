#!/usr/bin/env bash
# optimize.sh [MEGABYTES] [secure]: ten copies of a log are compressed and take the space of one. Hadoop's shell and
# WebHDFS notice nothing. Nine are deleted, one is appended to, and --compression none brings back HDFS's layout.
# With 1024 MB it needs WAIT_S=600, and about ten minutes.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
megabytes=${1:-5}
UP_OPTIONS=--no-flight
[ "${2:-}" != secure ] || UP_OPTIONS+=" --secure"
start_cluster 4 dfs.replication=2 "dfs.blocksize=$((megabytes > 128 ? 128 << 20 : 2 << 20))" dfs.heartbeat.interval=1 \
  dfs.namenode.redundancy.interval.seconds=1s rfs.storage.interval=2s dfs.datanode.balance.bandwidthPerSec=1g \
  rfs.datanode.rewrite.bandwidthPerSec=1g
curl=(curl -sSL)
user=user.name=$(id -un)
if [ "${2:-}" = secure ]; then
  RFS_TLS_DIRECTORY=$(describe "d['tls']['directory']")
  export RFS_TLS_DIRECTORY
  "$rfs" fs -chown alice /
  "$rfs" token create alice --out "$work/token" > /dev/null
  user=delegation=$("$rfs" token show "$work/token" --url)
  curl+=(-k)
  fs() { HADOOP_TOKEN_FILE_LOCATION=$work/token hadoop org.apache.hadoop.fs.FsShell "$@"; }
fi

field() { "$rfs" storage get "$1" --json | python3 -c "import json,sys; d=json.load(sys.stdin); print($2)"; }
# The bytes of all data files. Each inode counts once.
on_disk() { find "$CLUSTER"/datanode*/data -path '*/finalized/*' -name 'blk_*' ! -name '*.meta' -printf '%i %s\n' | sort -u | awk '{ sum += $2 } END { printf "%.0f\n", sum }'; }
has_on_disk() { [ "$(on_disk)" = "$1" ]; }

seq -f '2026-01-01T00:00:00Z INFO GET /api/items/%.0f 200 served in time' 99999999 | head -c "${megabytes}M" > "$work/log" || true
bytes=$(stat -c %s "$work/log")
want=$(digest < "$work/log")
"$rfs" fs -mkdir /logs
for each in 0 1 2 3 4 5 6 7 8 9; do "$rfs" fs -put "$work/log" "/logs/$each"; done
checksum=$(fs -checksum /logs/0 | cut -f 2-)
same "$("$rfs" storage estimate /logs --json | python3 -c "import json,sys; d=json.load(sys.stdin); s=d['wouldSave']; print(s['dedupBytes'], s['compressionBytes'] > d['logicalBytes'] / 2)")" \
  "$((18 * bytes)) True" "the estimate finds nine copies, and text that shrinks"

"$rfs" storage set /logs --dedup > /dev/null
"$rfs" storage optimize /logs > "$work/out" || { cat "$work/out" >&2; wrong "rfs storage optimize"; }
wait_for has_on_disk $((2 * bytes)) || wrong "ten copies take $(on_disk) bytes"
same "$(field /logs "d['logicalBytes'], d['physicalBytes']")" "$((20 * bytes)) $((2 * bytes))" "ten copies take the space of one"

"$rfs" storage set / --compression lz4 > /dev/null
is_compressed() { [ "$(on_disk)" -lt "$bytes" ] && [ "$(field /logs "d['savedByDedupBytes'], d['physicalBytes']")" = "$((18 * bytes)) $(on_disk)" ]; }
wait_for is_compressed || wrong "the leader does not compress: $("$rfs" storage get /logs)"
ok "the leader compresses them in the background, to $(on_disk) of $((2 * bytes)) bytes"

same "$(fs -checksum '/logs/*' | cut -f 2- | sort -u)" "$checksum" "Hadoop gets the checksums of plain files"
same "$(fs -cat /logs/7 | digest)" "$want" "Hadoop's shell reads the same bytes"
same "$("${curl[@]}" "$WEB/webhdfs/v1/logs/3?op=OPEN&offset=2000001&length=200000&$user" | digest)" \
  "$(head -c 2200001 "$work/log" | tail -c 200000 | digest)" "WebHDFS reads a range"
same "$("$rfs" fsck /logs 2> /dev/null | sed -n 's/^ Average block replication:\t//p; s/^The filesystem .* is //p' | xargs | cut -d' ' -f1,2)" "2.0 HEALTHY" "each block has its replicas"
same "$("$rfs" fs -du -s /logs | xargs)" "$((10 * bytes)) $((20 * bytes)) /logs" "quotas count as before"

# In /logs, a pass could share it before it has its new owner.
"$rfs" fs -put "$work/log" /other
"$rfs" fs -chown somebody /other
"$rfs" fs -mv /other /logs
"$rfs" storage optimize /logs > /dev/null
same "$(field /logs/other "d['savedByDedupBytes'], d['savedByCompressionBytes'] > 0")" "0 True" "the file of another owner shares nothing"

echo more | "$rfs" fs -appendToFile - /logs/0
"$rfs" fs -truncate -w 1000 /logs/1 > /dev/null
same "$("$rfs" fs -cat /logs/1 | digest) $("$rfs" fs -cat /logs/2 | digest)" "$(head -c 1000 "$work/log" | digest) $want" "append and truncate change no other file"
"$rfs" fs -rm -skipTrash '/logs/[1-9]' /logs/other > /dev/null
"$rfs" storage set /logs --compression none > /dev/null
"$rfs" storage optimize /logs > /dev/null
wait_for has_on_disk $((2 * (bytes + 5))) || wrong "the last copy takes $(on_disk) bytes"
same "$("$rfs" fs -cat /logs/0 | digest)" "$(echo more | cat "$work/log" - | digest)" "the last copy is right, and plain again"
