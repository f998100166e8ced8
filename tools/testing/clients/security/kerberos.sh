#!/usr/bin/env bash
# kerberos.sh authentication|integrity|privacy: three namenodes with Kerberos, and this protection of calls and data.
# Hadoop's shell, the Go client, hdfs-native and rfs read each other's files. Then a failover, and what is refused.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/kerberized.sh"
need go
level=$1
go_hdfs=$(go_client)
python=$("$clients/venv.sh" native "hdfs-native==0.14.7")
NAMENODES=3 start_secure rfs 2 "hadoop.rpc.protection=$level" "dfs.data.transfer.protection=$level" \
  dfs.encrypt.data.transfer.cipher.suites=AES/CTR/NoPadding rfs.rpc.unwrapped-requests.allowed=true \
  "rfs.audit.file=$work/audit-\${dfs.ha.namenode.id}.log"
random_bytes 3 > data
want=$(digest < data)

login alice
fs -put data by-hadoop
if [ "$level" = integrity ]; then
  # The Go client loses bytes of signed blocks, also from Apache's datanodes.
  same "$("$go_hdfs" ls /user/alice)" by-hadoop "$level: Hadoop's shell writes, and the Go client lists"
else same "$("$go_hdfs" cat by-hadoop | digest)" "$want" "$level: Hadoop's shell writes, and the Go client reads"
fi
"$go_hdfs" put data /user/alice/by-go
"$python" - "$HDFS" <<'END'
import sys
from hdfs_native import Client, WriteOptions
client = Client(sys.argv[1])
with client.read("/user/alice/by-go") as source, client.create("/user/alice/by-native", WriteOptions()) as copy:
    copy.write(source.read())
END
same "$("$rfs" fs -cat by-native | digest)" "$want" "$level: the Go client writes, hdfs-native copies, and rfs reads"
"$rfs" fs -put data by-rfs
same "$("$rfs" fs -stat %u 'by-*' | uniq -c | xargs)" "4 alice" "the principal's short name owns the files"
"$rfs" token create -o alice.token > /dev/null
fail_over
kdestroy
same "$(HADOOP_TOKEN_FILE_LOCATION=alice.token fs -cat /user/alice/by-rfs | digest)" "$want" "$level: Hadoop reads with a token after a failover"

refused "rfs without a ticket" 'cannot authenticate via:\[TOKEN, KERBEROS\].*kinit' "$rfs" fs -ls /
refused "doctor says so too" 'ERROR .*no valid Kerberos ticket' "$rfs" doctor
refused "a client that only names its user" 'SIMPLE authentication is not enabled' \
  "$rfs" fs -D hadoop.security.authentication=simple -D hadoop.rpc.protection=authentication -ls /
login bob
refused "the files of others, whatever user is named" 'Permission denied: user=bob' env HADOOP_USER_NAME=hdfs "$rfs" fs -ls /user/alice
refused "another level of protection" 'No common protection' \
  "$rfs" fs -D "hadoop.rpc.protection=$([ "$level" = privacy ] && echo integrity || echo privacy)" -ls /
refused "a server with another principal" 'invalid Kerberos principal: hdfs/localhost, expecting: nn/localhost' \
  "$rfs" fs -D dfs.namenode.kerberos.principal=nn/_HOST@EXAMPLE.TEST -ls /
refused "an order of a user who is no superuser" 'Superuser privilege is required' "$rfs" haadmin -transfer
grep -q 'allowed=true.ugi=alice@EXAMPLE.TEST (auth:KERBEROS).*cmd=create' audit-*.log || wrong "no principal in the audit log"
grep -q 'allowed=false.*cmd=login.src=SIMPLE authentication is not enabled' audit-*.log || wrong "no failed login in the audit log"
ok "the audit log has principals and failed logins"
no_faults
