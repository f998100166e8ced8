# What the scripts about encryption zones share. They source it after ../lib.sh.

xml() { echo '<configuration>'; for each in "$@"; do echo "<property><name>${each%%=*}</name><value>${each#*=}</value></property>"; done; echo '</configuration>'; }

# start_apache_kms PORT [NAME=VALUE...]: Apache's KMS, which lets everybody do everything but the superuser decrypt. Sets kms_pid.
start_apache_kms() {
  local dir=$work/apache-kms cache jar; cache=$("$compat/setup.sh"); jar=$(from_maven org.apache.hadoop:hadoop-kms:3.4.3 org.slf4j:jul-to-slf4j:1.7.36)
  mkdir -p "$dir"
  xml "hadoop.kms.http.port=$1" hadoop.kms.http.host=127.0.0.1 "hadoop.kms.key.provider.uri=jceks://file@$dir/keys.jceks" \
    "hadoop.http.temp.dir=$dir/tmp" "${@:2}" > "$dir/kms-site.xml"
  xml "${@:2}" > "$dir/core-site.xml"
  xml default.key.acl.{MANAGEMENT,READ,GENERATE_EEK,DECRYPT_EEK}='*' "hadoop.kms.blacklist.DECRYPT_EEK=$(id -un),hdfs" > "$dir/kms-acls.xml"
  # shellcheck disable=SC2086 # a list of options
  java -Xmx400m -XX:TieredStopAtLevel=1 ${JAVA_SETTINGS:-} "-Dkms.config.dir=$dir" "-Dkms.log.dir=$dir" -Dlog4j.configuration=log4j.properties \
    -cp "$dir:$jar:$cache/conf:$cache/lib/*" org.apache.hadoop.crypto.key.kms.server.KMSWebServer > "$dir/log" 2>&1 &
  kms_pid=$!
  answers() { kill -0 "$kms_pid" 2> /dev/null || { tail -n 30 "$dir/log" >&2; wrong "Apache's KMS has ended"; }; curl -sm 5 -o /dev/null "http://127.0.0.1:$1/kms/v1/keys/names"; }
  wait_for answers "$1"
}

# start_cluster_with_kms rfs|apache DATANODES [NAME=VALUE...]: like start_cluster. Sets KMS (its address) and kms_pid.
start_cluster_with_kms() {
  if [ "$1" = apache ]; then
    local port; port=$(free_port)
    cleanup() { kill -9 "$kms_pid" 2> /dev/null; }
    start_apache_kms "$port"
    # The first host is down, so every client has to fail over.
    KMS="kms://http@127.0.0.2;127.0.0.1:$port/kms"
    start_cluster "${@:2}" "hadoop.security.key.provider.path=$KMS"
  else
    UP_OPTIONS="${UP_OPTIONS:-} --kms" start_cluster "${@:2}"
    KMS=$(describe "d['kms']['uri']") kms_pid=$(describe "d['kms']['pid']")
  fi
}

hadoop_key() { hadoop org.apache.hadoop.crypto.key.KeyShell "$@"; }
hadoop_crypto() { hadoop org.apache.hadoop.hdfs.tools.CryptoAdmin "$@"; }
