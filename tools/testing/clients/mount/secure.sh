#!/usr/bin/env bash
# A mount of a secure cluster with a token, an encryption zone, and the ways in which a mount ends.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/../security/kms_lib.sh"
source "$here/mount_lib.sh"
UP_OPTIONS=--secure
start_cluster_with_kms rfs 1 dfs.replication=1
member=$(describe "d['tls']['directory']")
as_member() { RFS_TLS_DIRECTORY=$member HADOOP_TOKEN_FILE_LOCATION='' "$rfs" "$@"; }
admin() { as_member "$@" > /dev/null; }
cd "$work"
xml key.acl.sales.DECRYPT_EEK=alice > "$CLUSTER/kms/kms-acls.xml"
admin key create sales; admin fs -mkdir -p /home/zone; admin fs -chown -R alice /home
admin crypto -createZone -keyName sales -path /home/zone; admin token create alice
export HADOOP_TOKEN_FILE_LOCATION=$work/alice.token
mkdir a
fails_with "with a token" "a token is not shared with all local users" timeout 60 "$rfs" mount --allow-other / a
start_mount a /
fails_with "denied" "a mount has only the rights of its token" touch a/file

echo old > a/home/zone/file; old=$(stat -c %i a/home/zone/file)
stored() { as_member fs -cat /.reserved/raw/home/zone/file | digest; }
before=$(stored); echo old > a/home/zone/file
[ "$(stored)" != "$before" ] || wrong "the key stream of the old content was used again"
echo one > a/home/zone/file; echo two >> a/home/zone/file
same "$("$rfs" fs -cat /home/zone/file | xargs)" "one two" "an encrypted file is replaced and appended to"
same "$(stat -c %i a/home/zone/file)" "$old" "it keeps its inode"
mv a/home/zone/file a/home/plain
same "$(xargs < a/home/plain)" "one two" "mv out of the zone"
same "$(grep "change feed" a.log || true)" "" "it has the change feed"

exec {file}> a/home/late
kill -TERM "${mount_pids[0]}"; wait_for test ! -e a/home
echo text >&$file; exec {file}>&-
wait "${mount_pids[0]}"
same "$("$rfs" fs -cat /home/late)" text "after SIGTERM, a program can finish its file"

start_mount a /home --read-only
fails_with "Read-only" "--read-only" rm a/plain
admin token revoke alice
is_refused() { [[ $(LC_ALL=C timeout 60 cat a/plain 2>&1) == *denied* ]]; }
wait_for is_refused; ok "the mount ends its access with its token"
kill -9 "${mount_pids[1]}"; wait "${mount_pids[1]}" 2> /dev/null || true
fails_with "fusermount3 -u" "after a kill, the next mount says what to do" env -u HADOOP_TOKEN_FILE_LOCATION RFS_TLS_DIRECTORY="$member" timeout 60 "$rfs" mount /home a
no_bugs
