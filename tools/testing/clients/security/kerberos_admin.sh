#!/usr/bin/env bash
# Operating a cluster with Kerberos: proxy users, service ACLs, block recovery, the balancer, fsck, doctor, and the fuzzer.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/kerberized.sh"
need faketime
start_secure rfs 2 hadoop.rpc.protection=privacy,integrity,authentication
random_bytes 1 > data
"$rfs" fs -put data /data
"$rfs" fs -truncate -w 1000 /data > /dev/null
same "$("$rfs" fs -cat /data | digest)" "$(head -c 1000 data | digest)" "datanodes log in at each other to recover a block"
"$rfs" doctor > doctor.out || wrong "doctor: $(grep -A1 ERROR doctor.out)"
same "$(grep -cE 'KDC accepts|accepts the login|Kerberos ticket' doctor.out)" 4 "doctor checks both keytabs, the ticket and the login"
kdestroy
"$rfs" balancer -D dfs.balancer.keytab.enabled=true -D "dfs.balancer.keytab.file=$secure/hdfs.keytab" \
  -D dfs.balancer.kerberos.principal=hdfs@EXAMPLE.TEST > /dev/null
ok "the balancer logs in from a keytab"

login oozie
HADOOP_PROXY_USER=alice fs -touchz by-oozie
refused "a proxy user acts only for those who are named" 'User: oozie.* is not allowed to impersonate bob' \
  env HADOOP_PROXY_USER=bob bash -c "$(declare -f hadoop); hadoop org.apache.hadoop.fs.FsShell -ls /"
login hdfs
same "$("$rfs" fs -stat %u /user/alice/by-oozie)" alice "a proxy user creates a file of alice"

policy() {
  echo "<configuration><property><name>security.client.protocol.acl</name><value>$1</value></property></configuration>" \
    > "$HADOOP_CONF_DIR/hadoop-policy.xml"
  "$rfs" dfsadmin -refreshServiceAcl > /dev/null
}
policy hdfs,alice
login bob
refused "a service ACL that was read again" 'bob@EXAMPLE.TEST .* is not authorized for protocol .*ClientProtocol' fs -ls /
login hdfs
policy '*'

login alice
refused "a datanode with a user's key" 'only accessible by dfs.datanode.kerberos.principal' bash -c "
  kadmin.local -q 'addprinc -randkey alice/localhost' > /dev/null; kadmin.local -q 'ktadd -k $work/own.keytab alice/localhost' > /dev/null
  timeout 10 '$rfs' datanode -D dfs.datanode.kerberos.principal=alice/localhost -D dfs.datanode.keytab.file=$work/own.keytab \
    -D dfs.datanode.data.dir=$work/own -D dfs.datanode.address=127.0.0.1:0 -D dfs.datanode.ipc.address=127.0.0.1:0 \
    -D dfs.datanode.https.address=127.0.0.1:0"

node "$project/tools/testing/dist/fuzz/main.js" --rpc "${HDFS#hdfs://}" --conf "$HADOOP_CONF_DIR" --logins "${1:-3000}"
no_faults
ok "damaged logins and wrapped calls change no answer and stop no daemon"

login hdfs
refused "doctor finds a wrong principal" 'ERROR .*Cannot read the key of nn/localhost' \
  "$rfs" doctor -D dfs.namenode.kerberos.principal=nn/_HOST@EXAMPLE.TEST
refused "doctor finds a clock that is wrong" 'ERROR .*run NTP' env FAKETIME_DONT_FAKE_MONOTONIC=1 faketime -f +10m "$rfs" doctor
kadmin.local -q 'cpw -randkey hdfs/localhost' > /dev/null
login hdfs
refused "doctor finds a keytab with outdated keys" 'ERROR .*keytab has outdated keys' "$rfs" doctor
refused "so does a client" 'different versions of the key' "$rfs" fs -ls /
kadmin.local -q "ktadd -norandkey -k $secure/service.keytab hdfs/localhost" > /dev/null
"$rfs" fs -ls / > /dev/null
ok "a new key in the keytab is used without a restart"
