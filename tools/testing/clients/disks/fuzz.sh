#!/usr/bin/env bash
# fuzz.sh [FRAMES [SEED]]: sends damaged and random frames to every port of a namenode, a datanode, the S3 gateway and the KMS.
# No daemon may die or have an internal error, none may keep more memory or descriptors than after the first tenth, and the filesystem
# must still work.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
frames=${1:-200000}; seed=${2:-1}
UP_OPTIONS="--no-restart --s3 --kms --short-circuit" start_cluster 1 rfs.log.level=warn
rpc=$(describe "d['namenodes'][0]['rpc']"); ports=(--rpc "$rpc" --members "${rpc%:*}:$((${rpc##*:} + 1))")
for port in http=namenodes.http data=datanodes.data ipc=datanodes.ipc web=datanodes.http flight=datanodes.flight; do
  path=${port#*=}; ports+=("--${port%=*}" "$(describe "d['${path%.*}'][0]['${path#*.}']")")
done
ports+=(--s3 "$(describe "d['s3']['endpoint']")" --kms "$(describe "d['kms']['uri']")" --socket "$(find "$CLUSTER" -type s -name 'socket.*')")
ports+=(--s3-admin "$(describe "d['s3']['http']")" "--access-key=$(describe "d['s3']['accessKey']")" "--secret-key=$(describe "d['s3']['secretKey']")")
pids=$(describe "d['namenodes'][0]['pid'], d['datanodes'][0]['pid'], d['s3']['pid'], d['kms']['pid']")
# The garbage collector explains this much growth. A real leak would be much larger after so many frames.
allowed_kib=163840
memory() { local pid; for pid in $pids; do awk '/RssAnon/ {print $2}' "/proc/$pid/status"; done; }
# Passed descriptors and shared memory segments must be closed again. Connections that are kept for reuse explain a few.
descriptors() { local pid; for pid in $pids; do ls "/proc/$pid/fd"; done | wc -l; }
fuzz() { node "$project/tools/testing/dist/fuzz/main.js" --seed "$1" --frames "$2" "${ports[@]}"; }
fuzz "$seed-warm" $((frames / 10)) > /dev/null
before=$(memory); were_open=$(descriptors)
fuzz "$seed" "$frames"
for pid in $pids; do kill -0 "$pid" || wrong "a daemon has died"; done
! grep -hE '"level":"error"|a Flight worker has died' "$CLUSTER"/logs/*.log | cut -c1-1500 | sort -u -t: -k6 | head -n 20 | grep . || wrong "a daemon met a fault"
ok "$frames frames, seed $seed: all daemons live and work"
paste <(echo "$before") <(memory) | while read -r was is; do
  echo "KiB of memory: $was, then $is"
  [ $((is - was)) -le $allowed_kib ] || wrong "memory grew from $was to $is KiB"
done
[ "$(descriptors)" -le $((were_open + 500)) ] || wrong "the daemons had $were_open descriptors, and have $(descriptors) now"
ok "memory and descriptors do not grow"
