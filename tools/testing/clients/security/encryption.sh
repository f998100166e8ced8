#!/usr/bin/env bash
# encryption.sh rfs|apache [whole]: an encryption zone with this KMS. Hadoop and rfs read what the other one has written,
# and the disks have no plain text. With `whole`: the commands print the same as Hadoop's, DistCp copies raw bytes, and a
# re-encryption outlives the leader.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/kms_lib.sh"
[ -z "${2:-}" ] || UP_OPTIONS="--namenodes 3"
start_cluster_with_kms "$1" 1 dfs.blocksize=1048576 fs.trash.interval=60 dfs.namenode.reencrypt.batch.size=2 "rfs.audit.file=$work/audit.log"
ann() { HADOOP_USER_NAME=ann "$@"; }
cd "$work"

hadoop_key create sales -size 256 > /dev/null
"$rfs" fs -mkdir /zone /copy
"$rfs" fs -chown ann /zone
"$rfs" crypto -createZone -keyName sales -path /zone > /dev/null
# Its length is no multiple of the cipher's block, so an append begins inside one.
{ echo 'a sentence in plain text'; random_bytes 2; } > data
twice=$(cat data data | digest)
ann fs -put data /zone/by-hadoop
ann "$rfs" fs -appendToFile data /zone/by-hadoop
ann "$rfs" fs -put data /zone/by-rfs
ann fs -appendToFile data /zone/by-rfs
same "$(ann "$rfs" fs -cat /zone/by-hadoop | digest) $(ann "$rfs" fs -cat /zone/by-rfs | digest)" "$twice $twice" "rfs reads what both have written and appended"
same "$(ann fs -cat /zone/by-hadoop /zone/by-rfs | digest)" "$(cat data data data data | digest)" "Hadoop reads it too"
curl -sSfL -T data "$WEB/webhdfs/v1/zone/by-web?op=CREATE&user.name=ann"
same "$(curl -sSfL "$WEB/webhdfs/v1/zone/by-web?op=OPEN&user.name=ann&offset=1048569&length=1001" | digest)" \
  "$(head -c 1049570 data | tail -c 1001 | digest)" "WebHDFS writes, and reads a range across two blocks"
if grep -rlF 'a sentence in plain text' "$CLUSTER"; then wrong "plain text is on a disk"; fi
"$rfs" fs -cat /.reserved/raw/zone/by-web > raw
same "$(stat -c %s raw) $(grep -caF 'a sentence' raw)" "$(stat -c %s data) 0" "the disks and /.reserved/raw have only encrypted bytes"
refused "the superuser cannot decrypt" "not allowed to do 'DECRYPT_EEK'" "$rfs" fs -cat /zone/by-web
refused "nothing leaves the zone" "can't be moved from an encryption zone" "$rfs" fs -mv /zone/by-web /copy
ann "$rfs" fs -rm /zone/by-web > /dev/null 2>&1
same "$(ann "$rfs" fs -cat /zone/.Trash/ann/Current/zone/by-web | digest)" "$(digest < data)" "a deleted file is in the zone's own trash"
same "$(curl -sSf "$WEB/webhdfs/v1/zone/by-rfs?op=GETTRASHROOT&user.name=ann")" '{"Path":"/zone/.Trash/ann"}' "WebHDFS names that trash"
grep -q 'cmd=createEncryptionZone.src=/zone' audit.log || wrong "the audit log does not have the zone"
[ -n "${2:-}" ] || exit 0

"$rfs" key create other -description 'for a test' -attr a=b > /dev/null
"$rfs" fs -mkdir /zone/inner
hadoop_crypto -createZone -keyName other -path /zone/inner > /dev/null
same "$("$rfs" key list -metadata | sed 1d)" "$(hadoop_key list -metadata | sed 1d)" "rfs key list prints the same as hadoop key"
told() { "$@" 2>&1 && echo 0 || echo $?; }
while read -ra words; do
  same "$(told "$rfs" crypto "${words[@]}")" "$(told hadoop_crypto "${words[@]}")" "the same as hdfs crypto: ${words[*]}"
done << END
-listZones
-getFileEncryptionInfo -path /zone/by-rfs
-getFileEncryptionInfo -path /zone
-createZone -keyName sales -path /zone
-createZone -keyName nothing -path /copy
-reencryptZone -cancel -path /zone
END

"$rfs" crypto -createZone -keyName sales -path /copy > /dev/null
distcp=$(from_maven org.apache.hadoop:hadoop-distcp:3.4.3)
java -Xmx600m -cp "$(jars):$distcp" org.apache.hadoop.tools.DistCp "-Dhadoop.tmp.dir=$work/tmp" -px -update /.reserved/raw/zone /.reserved/raw/copy > distcp.log 2>&1 ||
  { tail -n 30 distcp.log >&2; wrong "DistCp"; }
same "$(ann "$rfs" fs -cat /copy/by-rfs | digest)" "$twice" "DistCp -px copies from zone to zone without decrypting, and the copy can be read"

mkdir many
for i in $(seq 400); do echo "$i" > "many/$i"; done
ann "$rfs" fs -put many /zone
# Hadoop fails after a roll if one of the hosts is down.
hadoop_key roll sales -provider "${KMS/127.0.0.2;/}" > /dev/null
status() { "$rfs" crypto -listReencryptionStatus --json | python3 -c "import json,sys; print(json.load(sys.stdin)[0]['$1'])"; }
leader=$(describe "[n['pid'] for n in d['namenodes'] if n['state'] == 'active'][0]")
"$rfs" crypto -reencryptZone -start -path /zone > /dev/null
kill -STOP "$kms_pid"
same "$(status state)" Processing "a KMS that hangs holds up the re-encryption, but no other call"
kill -9 "$leader"
kill -CONT "$kms_pid"
is_completed() { [ "$(status state)" = Completed ]; }
wait_for is_completed
same "$(status numReencrypted) $(status numFailures)" "403 0" "the next leader has finished the re-encryption"
same "$("$rfs" crypto -listReencryptionStatus)" "$(hadoop_crypto -listReencryptionStatus)" "the same as hdfs crypto: -listReencryptionStatus"
same "$("$rfs" fs -getfattr -R -d -e hex /.reserved/raw/zone | grep -c "$(printf sales@1 | od -An -tx1 | tr -d ' ')$")" 403 "all files have the new version"
same "$(ann fs -cat /zone/by-rfs '/zone/many/39?' | digest)" "$(cat data data many/39? | digest)" "Hadoop reads them with it"

"$rfs" key delete other -f > /dev/null
refused "rfs doctor finds a zone whose key is gone" 'does not have the key other' "$rfs" doctor
