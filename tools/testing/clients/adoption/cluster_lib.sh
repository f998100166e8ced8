# Starts an HA cluster of one Hadoop version, for a script with the arguments VERSION [secure] [NAME=VALUE...]. It has block tokens, and its
# datanodes and journal nodes listen on 0.0.0.0, as they do by default. `secure` adds Kerberos, SASL, HTTPS, Hadoop's KMS and ZKFCs.
# A machine is a configuration directory in $work: nn1, nn2, jn1 to jn3, dn1, dn2, the unused dn3, and client.
source "$here/daemons_lib.sh"
need java javac ip unshare
version=$1 secure=
shift
[ "${1:-}" != secure ] || { secure=$work/secure; shift; }
use_hadoop "$version" ${secure:+"org.apache.hadoop:hadoop-kms:$version" org.slf4j:jul-to-slf4j:1.7.36 io.dropwizard.metrics:metrics-core:3.2.4}
CONF=$work/client
java=$(java_home hadoop-cluster "$version")/bin/java
[[ $version == 3.[3-9].* ]] || java+=' -Xverify:none -XX:+IgnoreUnrecognizedVMOptions'

# After the downloads, the script begins again in a network namespace, so that no other machine can reach the daemons.
if [ -z "${OWN_NETWORK:-}" ]; then
  jars > /dev/null
  rm -rf "$work"
  mapfile -d '' command < /proc/$$/cmdline
  OWN_NETWORK=true exec unshare --net "${command[@]}"
fi
ip link set lo up
cd "$work"

# on MACHINE COMMAND...
on() { HADOOP_CONF_DIR=$work/$1 "${@:2}"; }

# daemon start|stop DAEMON MACHINE...
daemon() { local machine; for machine in "${@:3}"; do on "$machine" hdfs --daemon "$1" "$2"; done; }

cleanup() {
  stop_all
  cat "$work"/*/*.pid "$work/secure/pids" 2> /dev/null | xargs -r kill -KILL 2> /dev/null
}

# eventually COMMAND...: waits until the command succeeds, and fails as soon as a daemon of either program has ended
eventually() { WAIT_S=300 wait_for while_apache_runs "$@"; }
while_apache_runs() {
  local file
  for file in "$work"/*/*.pid; do [ -e "/proc/$(< "$file")/exe" ] || wrong "${file%.pid} has ended: $(tail -n 25 "${file%.pid}.log" | cut -c1-400)"; done
  while_running "$@"
}

# client COMMAND ARGUMENTS...: like `hdfs`, but in one JVM that runs all the time. No argument may contain a space.
client() {
  local line
  echo "$*" >&"$to_client"
  while IFS= read -r line <&"$from_client"; do
    [[ $line != 'exit '* ]] || return $((${line#exit } != 0))
    [ -z "$line" ] || echo "$line"
  done
  wrong "the client has ended: $(tail "$work/client.log")"
}

# must COMMAND...: prints the command's output only if it fails
must() { "$@" > "$work/said" 2>&1 || wrong "$*: $(tail -n 40 "$work/said")"; }

is_active() { [ "$(client haadmin -getServiceState "$1")" = active ]; }
has_datanodes() { client dfsadmin -report -live > "$work/report" && grep "Live datanodes ($1)" "$work/report" && ! grep 'Safe mode is ON' "$work/report"; }

# start_active MACHINE: starts the first of Apache's namenodes, and waits until it serves
start_active() {
  daemon start namenode "$1"
  eventually client haadmin -getServiceState "$1"
  if [ -n "$secure" ]; then daemon start zkfc "$1"; else eventually client haadmin -transitionToActive --forceactive "$1"; fi
  eventually is_active "$1"
  eventually has_datanodes 2
}

# start_standby MACHINE
start_standby() {
  must on "$1" hdfs namenode -bootstrapStandby -force
  daemon start namenode "$1"
  [ -z "$secure" ] || daemon start zkfc "$1"
  eventually client haadmin -getServiceState "$1"
}

# add_settings FILE NAME=VALUE...
add_settings() { sed -i '$d' "$1"; hadoop_xml "${@:2}" | tail -n +2 >> "$1"; }

# add_machine NAME [NAME=VALUE...]
add_machine() { cp -r client "$1"; add_settings "$1/hdfs-site.xml" "${@:2}"; }

configure_machines() {
  local id
  mkdir client
  touch excluded
  hadoop_xml | tee client/core-site.xml > client/hdfs-site.xml
  if [ -n "$secure" ]; then
    cp "$secure"/conf/* client
    sed -i -E '/-address<|defaultFS|name\.dir|replication|extension|token\.enable/d' client/*-site.xml
    add_settings client/core-site.xml "hadoop.security.key.provider.path=kms://http@localhost:$kms_port/kms" "ha.zookeeper.quorum=localhost:$zookeeper_port" \
      ha.zookeeper.session-timeout.ms=60000 hadoop.user.group.static.mapping.overrides=hdfs=hdfs
    add_settings client/hdfs-site.xml dfs.ha.automatic-failover.enabled=true "dfs.journalnode.keytab.file=$secure/service.keytab" \
      dfs.journalnode.kerberos.{principal=hdfs,internal.spnego.principal=HTTP}/localhost@EXAMPLE.TEST \
      "dfs.ha.zkfc.port.ha.nn1=$(free_port)" "dfs.ha.zkfc.port.ha.nn2=$(free_port)"
  fi
  add_settings client/core-site.xml fs.defaultFS=hdfs://ha ipc.client.connect.max.retries=1
  add_settings client/hdfs-site.xml dfs.nameservices=ha dfs.ha.namenodes.ha=nn1,nn2 'dfs.ha.fencing.methods=shell(true)' \
    dfs.client.failover.proxy.provider.ha=org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider \
    "dfs.namenode.shared.edits.dir=qjournal://$(printf 'localhost:%s\n' "${journal_ports[@]}" | paste -sd';')/ha" \
    dfs.block.access.token.enable=true dfs.namenode.acls.enabled=true dfs.replication=2 dfs.namenode.safemode.extension=0 \
    "dfs.hosts.exclude=$work/excluded" "$@"
  for id in {rpc,http,https}-address.ha.nn{1,2}; do add_settings client/hdfs-site.xml "dfs.namenode.$id=localhost:$(free_port)"; done
  for id in nn1 nn2; do add_machine $id dfs.ha.namenode.id=$id "dfs.namenode.name.dir=file://$work/$id/name"; done
  for id in 1 2 3; do
    add_machine jn$id "dfs.journalnode.edits.dir=$work/jn$id/edits" "dfs.journalnode.rpc-address=0.0.0.0:${journal_ports[id - 1]}" \
      dfs.journalnode.{http,https}"-address=0.0.0.0:$(free_port)"
    add_machine dn$id "dfs.datanode.data.dir=file://$work/dn$id/data" dfs.datanode.{,ipc.,http.,https.}"address=0.0.0.0:$(free_port)"
  done
}

start_kms_and_zookeeper() {
  add_machine services
  hadoop_xml "hadoop.kms.http.port=$kms_port" hadoop.kms.http.host=127.0.0.1 "hadoop.kms.key.provider.uri=jceks://file@$work/services/keys.jceks" \
    hadoop.kms.authentication.{type=kerberos,kerberos.principal=HTTP/localhost,"kerberos.keytab=$secure/service.keytab"} \
    "hadoop.http.temp.dir=$work/services/tmp" > services/kms-site.xml
  hadoop_xml hadoop.security.authentication=kerberos > services/core-site.xml
  hadoop_xml default.key.acl.{MANAGEMENT,READ,GENERATE_EEK,DECRYPT_EEK}='*' > services/kms-acls.xml
  printf '%s\n' "clientPort=$zookeeper_port" clientPortAddress=127.0.0.1 "dataDir=$work/services/zookeeper" > services/zoo.cfg
  daemon start kms services
  on services hdfs --daemon start zookeeper services/zoo.cfg
  eventually listens "$zookeeper_port"
  must on nn1 hdfs zkfc -formatZK
  eventually listens "$kms_port"
}

mkdir bin tmp
ln -s "$here/hdfs.sh" bin/hdfs
echo log4j.appender.out.target=System.err >> log4j.properties
cat > ./env <<END
export PATH=$work/bin:\$PATH HADOOP_CONF_DIR=$CONF APACHE_JARS='$work/bin:${apache_jars:-$(jars)}'
export APACHE_JAVA='$java -Xmx400m ${SMALL_JVM[*]} -Djava.io.tmpdir=$work/tmp -Dlog4j.configuration=file:$work/log4j.properties ${secure:+-Djava.security.krb5.conf=$secure/krb5.conf}'
${secure:+export KRB5_CONFIG=$secure/krb5.conf KRB5CCNAME=FILE:$secure/tickets KRB5RCACHEDIR=$secure}
END
. ./env
javac -J-XX:TieredStopAtLevel=1 --release 8 -nowarn -proc:none -cp "$APACHE_JARS" -d bin "$here/Shell.java"

journal_ports=("$(free_port)" "$(free_port)" "$(free_port)") kms_port=$(free_port) zookeeper_port=$(free_port)
[ -z "$secure" ] || { "$compat/secure.sh" up none "$secure" 0; kinit -kt "$secure/hdfs.keytab" hdfs; }
configure_machines "$@"
# A script can define this function, to change the settings before any daemon starts.
! declare -F adjust_machines > /dev/null || adjust_machines
exec {to_client}> >(mkfifo responses; exec hdfs - > responses 2> client.log)
pids[client]=$!
wait_for test -p responses
exec {from_client}< responses

daemon start journalnode jn1 jn2 jn3
[ -z "$secure" ] || start_kms_and_zookeeper
for port in "${journal_ports[@]}"; do eventually listens "$port"; done
must on nn1 hdfs namenode -format -nonInteractive
daemon start datanode dn1 dn2
start_active nn1
start_standby nn2
