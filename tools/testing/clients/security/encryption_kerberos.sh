#!/usr/bin/env bash
# encryption_kerberos.sh rfs|apache: an encryption zone in a cluster with Kerberos, with this KMS.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/kms_lib.sh"
need kinit
port=$(free_port) dir=$work/secure
[ "$1" = apache ] && scheme=http || scheme=https
cleanup() { kill -9 "${kms_pid:-}" 2> /dev/null; "$compat/secure.sh" down "$dir"; }
(cd "$project" && "$compat/secure.sh" up rfs "$dir" 1 "hadoop.security.key.provider.path=kms://$scheme@localhost:$port/kms" \
  'hadoop.proxyuser.hdfs.users=*' 'hadoop.proxyuser.hdfs.hosts=*' > /dev/null)
source "$dir/env"
cd "$work"
if [ "$1" = apache ]; then
  JAVA_SETTINGS=-Djava.security.krb5.conf=$KRB5_CONFIG start_apache_kms "$port" hadoop.kms.authentication.type=kerberos \
    "hadoop.kms.authentication.kerberos.keytab=$dir/service.keytab" hadoop.kms.authentication.kerberos.principal=HTTP/localhost@EXAMPLE.TEST \
    'hadoop.kms.proxyuser.hdfs.users=*' 'hadoop.kms.proxyuser.hdfs.hosts=*'
else
  xml hadoop.kms.acl.CREATE=hdfs > acls.xml
  "$rfs" kms --dir kms --secret-file secret --acls acls.xml --host 127.0.0.1 --port "$port" 2> kms.log &
  kms_pid=$!
  wait_for curl -so /dev/null --cacert "$CA" "https://localhost:$port/health"
fi

login hdfs
"$rfs" key create sales > /dev/null
"$rfs" fs -mkdir /zone
"$rfs" fs -chown alice /zone
"$rfs" crypto -createZone -keyName sales -path /zone > /dev/null
random_bytes 1 > data
login alice
fs -put data /zone/data
same "$("$rfs" fs -cat /zone/data | digest)" "$(digest < data)" "Hadoop writes with a ticket, and rfs reads"
same "$(curl -sSfL --cacert "$CA" --negotiate -u : "$WEB/webhdfs/v1/zone/data?op=OPEN" | digest)" "$(digest < data)" "a datanode decrypts for the user"
hadoop "$here/JobTokens.java" job.tokens
kdestroy
export HADOOP_TOKEN_FILE_LOCATION=$work/job.tokens
same "$(fs -cat /zone/data | digest) $("$rfs" fs -cat /zone/data | digest)" "$(digest < data) $(digest < data)" "both read without a ticket, with the tokens of a job"
unset HADOOP_TOKEN_FILE_LOCATION
refused "without a login there are no keys" '401|ticket|kinit' "$rfs" key list
login hdfs
refused "the superuser cannot decrypt" "not allowed to do 'DECRYPT_EEK'" "$rfs" fs -cat /zone/data
