#!/usr/bin/env bash
# ha.sh [JOURNAL_NODES]: a secure HA cluster of Apache moves to rfs and back, with the same configuration, its tokens and its
# running datanodes. In between, one datanode is exchanged.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
journal_nodes=${1:-3}
source "$here/ha_lib.sh"
"$rfs" dfsadmin -rollEdits > /dev/null
random_bytes 1 > data
login alice
"$rfs" token create -o apache.token > /dev/null
"$rfs" fs -put data '/user/alice/first 😀'

once ours "$nn1" adopt --prepare > prepared 2>&1 || wrong "--prepare: $(cat prepared)"
ok "the import is prepared from the journal nodes while Apache runs"
"$rfs" fs -put data /user/alice/second
start nn2 apache "$nn2" "$NAMENODE"
wait_for while_running listens "$service2"
stop KILL nn1
refused "the switch waits for the standby to stop" "Apache's namenode nn2 .* is running" once ours "$nn1" namenode --adopt
stop KILL nn2

start nn1 ours "$nn1" namenode --adopt
login hdfs
wait_for while_running serves 2
same "$(all_files apache.token)" "$(cat data data | digest)" "Apache's datanodes serve rfs, and Apache's token reads all files"

start standby apache "$nn2" "$NAMENODE"
wait_for while_running listens "$service2"
fenced() { activate nn2 || true; grep 'last promise 9223372036854775807' standby.log; }
wait_for fenced > /dev/null 2>&1
ok "Apache's standby on another machine cannot become active"
stop KILL standby

start nn2 ours "$nn2" namenode
voters() { [ "$("$rfs" haadmin -status --json | grep -o '"votes": *true' | wc -l)" = "$1" ]; }
wait_for while_running voters 2
start jn ours "$secure/conf" journalnode --id jn --name-dir "$work/jn" -D "dfs.namenode.rpc-address=localhost:$(free_port)" \
  -D "dfs.namenode.https-address=localhost:$(free_port)"
wait_for while_running voters 3
stop KILL nn1
refused "Apache's namenode says why it does not start" 'rfs has taken over this file system' once apache "$nn1" "$NAMENODE"
grep 'taken' "$secure/name-nn2/current/VERSION" > /dev/null || wrong "the namenode that has joined has not fenced its directory"
wait_for while_running serves 2
login alice
"$rfs" token create -o rfs.token > /dev/null
"$rfs" fs -put data /user/alice/third
"$rfs" fs -rm -skipTrash /user/alice/second > /dev/null
is_kept() { [ "$(in_trash "$secure/data1")$(in_trash "$secure/data2")" = 11 ]; }
wait_for while_running is_kept
ok "the second namenode and a journal node join, and Apache's datanodes obey the next leader"

stop TERM dn1
start dn1 ours "$secure/conf1" datanode
login hdfs
has_exchanged() { ls "$secure/data1/current/rfs-boot-id" && serves 2 && "$rfs" fsck / | grep 'Under-replicated blocks:.0'; }
wait_for while_running has_exchanged
with_token rfs.token "$rfs" fs -put data /user/alice/fourth
for member in nn1 jn; do "$rfs" haadmin -remove $member > /dev/null; done
stop TERM nn2 jn
once ours "$nn2" namenode --export > exported 2>&1 || wrong "the export: $(cat exported)"
start nn2 apache "$nn2" "$NAMENODE"
wait_for while_running activate nn2
wait_for while_running serves 2
stop TERM dn2
for token in apache.token rfs.token; do
  same "$(all_files $token)" "$(cat data data data | digest)" "back under Apache, $token reads all files from the datanode of rfs"
done
"$rfs" fs -rm -skipTrash /user/alice/third > /dev/null
has_obeyed() { [ "$(in_trash "$secure/data1")" = 2 ]; }
wait_for while_running has_obeyed
ok "the datanode of rfs obeys Apache's namenode"
refused "a second export on the other namenode is refused" 'Apache has' once ours "$nn1" namenode --export --force
once apache "$nn1" "$NAMENODE" -bootstrapStandby -force > bootstrap.log 2>&1 || wrong "-bootstrapStandby: $(tail bootstrap.log)"
refused "the other namenode of rfs does not start on its stale state" 'was rolled back to Apache HDFS' once ours "$nn1" namenode
