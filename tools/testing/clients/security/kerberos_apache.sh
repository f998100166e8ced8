#!/usr/bin/env bash
# kerberos_apache.sh NAMENODE DATANODES (each apache or rfs): a secure cluster of both programs, with both clients.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/kerberized.sh"
levels=privacy,integrity,authentication
DATANODES_OF=$2 start_secure "$1" 2 "hadoop.rpc.protection=$levels" "dfs.data.transfer.protection=$levels" \
  dfs.encrypt.data.transfer.cipher.suites=AES/CTR/NoPadding dfs.heartbeat.interval=1
random_bytes 3 > data
login alice
"$rfs" token create -o alice.token > /dev/null
for level in ${levels//,/ }; do
  protected=(-D "hadoop.rpc.protection=$level" -D "dfs.data.transfer.protection=$level")
  "$rfs" fs "${protected[@]}" -put data "$level"
  same "$(KRB5CCNAME=none HADOOP_TOKEN_FILE_LOCATION=alice.token "$rfs" fs "${protected[@]}" -cat "$level" | digest)" \
    "$(digest < data)" "$1 namenode, $2 datanodes, $level: rfs writes with a ticket and reads with a token"
done
fs -cp privacy copy
"$rfs" fs -truncate -w 1000 copy > /dev/null
same "$("$rfs" fs -cat copy | digest)" "$(head -c 1000 data | digest)" "Hadoop copies the file, and the datanodes recover its block"
login bob
refused "the files of others" 'Permission denied: user=bob' "$rfs" fs -cat /user/alice/copy
no_faults
