#!/usr/bin/env bash
# A secure cluster with two nameservices gives the same answers before and after its tree is divided. All of them come
# from a namenode of the second nameservice, which has no tokens and at first no files.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$clients/s3/s3_lib.sh"
UP_OPTIONS="--secure --kms --nameservices 2 --namenodes ${NAMENODES:-3}"
start_s3 3 dfs.blocksize=1048576 dfs.heartbeat.interval=1 fs.trash.interval=1 fs.trash.checkpoint.interval=0.05
CA=$(describe "d['tls']['ca']") member=$(describe "d['tls']['directory']")
read -r rpc web <<< "$(describe "*[(n['rpc'], n['http']) for n in d['namenodes'] if n.get('nameservice') == 'ns2'][-1]")"
admin() { RFS_TLS_DIRECTORY=$member "$rfs" "$@"; }
there() { admin "$1" -fs "hdfs://$rpc" -D "dfs.namenode.https-address=$web" "${@:2}"; }
# get USER PATH [OPTION...]
get() { curl -sSL --fail-with-body --cacert "$CA" -H "Authorization: Bearer $(cat "$1.url")" "https://$web$2" "${@:3}"; }
root=$(id -un)

mkdir -p local/{wide,deep/mount/inner,deep/private/mount,zones/at,zones/below/zone}
for n in $(seq 12); do mkdir "local/wide/d$n"; head -c $((n * 1000)) /dev/urandom | tee "local/wide/d$n/f" > "local/wide/f$n"; done
random_bytes 3 | tee data > local/deep/mount/inner/big
echo secret > local/deep/private/mount/f
admin fs -put local /t
admin fs -chmod 700 /t/deep/private
admin dfsadmin -setQuota 100 /t/deep/mount/inner /t/wide/d1 /t/wide/d2
echo '<configuration><property><name>key.acl.sales.DECRYPT_EEK</name><value>alice</value></property></configuration>' > "$CLUSTER/kms/kms-acls.xml"
admin fs -chmod -R 777 /t/zones
admin key create sales > /dev/null
for zone in at below/zone; do admin crypto -createZone -keyName sales -path /t/zones/$zone > /dev/null; done
for user in "$root" alice; do admin token create "$user" -o "$user.token" > /dev/null; "$rfs" token show "$user.token" --url > "$user.url"; done
is_replicated() { get "$root" '/fsck?path=/' | grep 'Average block replication:.3.0' > /dev/null; }
wait_for is_replicated

answers() {
  local user table
  get "$root" '/fsck?path=/t&files=1&blocks=1&storagepolicies=1' | grep -v FSCK | grep . | sort
  there crypto -listZones
  for user in "$root" alice; do
    for table in files directories blocks; do get "$user" "/api/v1/export?path=/t&format=csv&table=$table"; done
    get "$user" '/api/v1/export?path=/t/deep&format=jsonl&columns=name,length'
    get "$user" '/api/v1/space?path=/t&top=2&depth=2&by=bytes'
    get "$user" '/api/v1/quotas?path=/t' | tr '{]' '\n' | tr -d ',}' | sort
    get "$user" '/api/v1/rights?path=/t/deep/mount/inner/big'
    get "$user" /api/v1/query -H 'X-XSRF-HEADER: 1' --json '{"sql": "select count(*), sum(length) from files", "path": "/t"}'
  done
}
answers > before
admin federation spread /t/wide > /dev/null
for path in deep/mount deep/private/mount zones/at zones/below; do admin federation move /t/$path ns2 > /dev/null; done
answers > after
diff before after >&2 || wrong "the answers about a divided tree differ"
ok "fsck, exports, SQL, space, quotas, rights and zones are the same for the divided tree ($(wc -l < after) lines)"
{ for target in ns1 ns2 ns1 ns2; do admin federation move /t/deep/mount $target > /dev/null; done; touch moved; } &
until [ -e moved ]; do
  get "$root" '/fsck?path=/t' | grep -E 'Total files:.26$|moved to another nameservice' > /dev/null || wrong "fsck during a move"
  same "$(get "$root" '/api/v1/export?path=/t&format=jsonl' | wc -l)" 26 "an export during a move" > /dev/null
  kill -0 $! 2> /dev/null || [ -e moved ] || wrong "a move has failed"
done
ok "while a directory moves, fsck and exports have each file once, or say why not"
there meta export /t -o files.parquet 2> exported
position=$(sed 's/.*log index \(.*\))\./\1/' exported)

for zone in at below/zone; do
  HADOOP_TOKEN_FILE_LOCATION=alice.token "$rfs" fs -put data /t/zones/$zone/f
  same "$(get alice "/webhdfs/v1/t/zones/$zone/f?op=OPEN" | digest)" "$(digest < data)" "WebHDFS decrypts in zones/$zone"
done
# Hadoop chooses a token by the address that it was asked for at.
there token create alice -o there.token > /dev/null
same "$(HADOOP_TOKEN_FILE_LOCATION=there.token fs -cat "hdfs://$rpc/t/deep/mount/inner/big" | digest)" "$(digest < data)" \
  "Hadoop reads with the root group's token and the second group's block tokens"

admin fs -rm -skipTrash /t/zones/{at,below/zone}/f > /dev/null
get alice '/events?path=/t/deep&from=now' -N > followed 2> /dev/null &
follower=$!
wait_for test -s followed
admin fs -mkdir /t/deep/a
admin fs -mkdir /t/deep/mount/b
admin fs -mv /t/deep/a /t/deep/mount/b/a
changes() { python3 -c "import json,sys; print(*(f\"{e['nameservice']} {e['type']} {e['path']} {e.get('destination', '')}\" for e in map(json.loads, sys.stdin)), sep='\n')" | sort; }
wanted=$(printf '%s\n' 'ns1 delete /t/deep/a ' 'ns1 mkdir /t/deep/a ' 'ns2 mkdir /t/deep/mount/b ' 'ns2 rename None /t/deep/mount/b/a')
same "$(there events /t/deep --json --after "$position" | changes)" "$wanted" "events go on after the position of an export"
has_followed() { [ "$(sed -n 's/^data: //p' followed | changes)" = "$wanted" ]; }
wait_for has_followed
ok "a user follows the events of both nameservices"
same "$(get alice '/events?path=/t/deep/mount/inner&follow=false' | grep -c '"type":"missed","path":"/t/deep/mount"')" 1 \
  "a user is told of events whose directory has moved away"

admin token revoke alice > /dev/null
refused "a revoked token is refused by the second nameservice" cancelled get alice '/webhdfs/v1/t?op=LISTSTATUS'
has_ended() { ! kill -0 $follower 2> /dev/null; }
wait_for has_ended
ok "and its stream of events ends"

admin fs -mkdir -p /bucket/m
admin federation spread /bucket > /dev/null
admin federation move /bucket/m ns2 > /dev/null
"$(python_with_boto3)" "$here/bucket.py" "$CA"

refused "a conversion says what it needs" 'federation spread /system/conversions' eval \
  'admin ec -enablePolicy -policy XOR-2-1-1024k; admin ec -convert -path /t/deep/mount -policy XOR-2-1-1024k'
admin federation spread /system/conversions > /dev/null
admin storagepolicies -setRule -path /t/wide -after 1s -ecPolicy XOR-2-1-1024k > /dev/null
is_converted() { [ "$(get "$root" '/api/v1/export?path=/t/wide&format=csv&columns=ec_policy' | grep -c XOR)" = 24 ]; }
wait_for is_converted
same "$(admin fs -cat /t/wide/f{1..12} | digest)" "$(cat local/wide/f{1..12} | digest)" "a rule on a spread directory converts the files of both nameservices"

admin fs -rm -r /t/deep/mount/b > /dev/null 2>&1
has_checkpoint() { admin fs -ls "/user/$root/.Trash" | grep -E '/[0-9]{12}$' > /dev/null; }
wait_for has_checkpoint
same "$(cat "$CLUSTER"/logs/ns2-*.log | grep -c 'trash checkpoint')" 0 "the trash takes a directory of the second nameservice, and only the root group empties it"

# One file of each nameservice loses all its replicas.
admin fs -put data /t/deep/lost
admin fs -put data /t/deep/mount/lost
blocks=$(for path in deep deep/mount; do get "$root" "/fsck?path=/t/$path/lost&files=1&blocks=1" | grep -m1 -o 'blk_[0-9]*'; done)
same "$(there fsck -blockId "$(xargs <<< "$blocks")" 2> /dev/null | grep -c 'Block belongs to')" 2 "-blockId finds blocks in both nameservices"
for block in $blocks; do find "$CLUSTER"/datanode* -name "$block" -exec dd if=/dev/zero of={} bs=512 count=1 conv=notrunc status=none \;; done
are_listed() {
  for path in deep deep/mount; do admin fs -cat /t/$path/lost > /dev/null 2>> unreadable || true; done
  [ "$(there fsck / -list-corruptfileblocks 2> /dev/null | grep -c '/lost$')" = 2 ]
}
wait_for are_listed
same "$(get "$root" /api/v1/problems | python3 -c "import json,sys; print(json.load(sys.stdin)['counts']['missing'])")" 2 "the console counts the problems of both"
# Until the last replica is known to be corrupt, the namenode may schedule a copy of it, and fsck waits for that copy.
can_be_moved() { [ "$(there fsck /t -move --dry-run 2> /dev/null | grep -c 'would be moved')" = 2 ]; }
wait_for can_be_moved
refused "fsck finds the corrupt files of both" 'CORRUPT FILES:.2' there fsck /t -move -delete
same "$(admin fs -ls -R -C /lost+found | grep -c '/lost$') $(there fsck /t 2> /dev/null | tail -n 1)" \
  "2 The filesystem under path '/t' is HEALTHY" "-move and -delete work in both"
