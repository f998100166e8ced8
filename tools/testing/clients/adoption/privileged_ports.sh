#!/usr/bin/env bash
# Follows "Privileged ports" of the migration guide: Ambari's Kerberos setup is refused, converted, migrated and rolled back.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
[ "$(id -u)" = 0 ] || wrong "privileged ports need root"

# The datanodes stay root instead of using jsvc, which Apache permits only with ignore.secure.ports.for.testing.
adjust_machines() {
  local machine port=1019
  sed -i -E '/dfs.(http.policy|data.transfer.protection|encrypt.data.transfer)</d' ./*/{core,hdfs}-site.xml
  for machine in dn2 dn1; do
    while listens $((--port)) 2> /dev/null; do :; done
    add_settings $machine/hdfs-site.xml "dfs.datanode.address=0.0.0.0:$port" ignore.secure.ports.for.testing=true
  done
  add_settings nn1/hdfs-site.xml "dfs.datanode.address=0.0.0.0:$port"
}
source "$here/cluster_lib.sh" 3.1.1 secure rfs.block.access.token.fields=hadoop-3

# copies SOURCE TARGET WHEN: a new client, which has the present settings, reads and writes
copies() {
  must hdfs dfs -cp "$1" "$2"
  same "$(hdfs dfs -cat "$2" 2> /dev/null | digest)" "$(digest < numbers)" "Hadoop's client reads and writes $3"
}

seq 1 400 > numbers
must client dfs -put numbers /first
refused "the check names the conversion" 'First convert the whole' on nn1 "$rfs" adopt --check

add_settings client/hdfs-site.xml dfs.data.transfer.protection=authentication
copies /first /second "on privileged ports, with the setting for SASL"
for file in */hdfs-site.xml; do add_settings "$file" dfs.data.transfer.protection=authentication dfs.http.policy=HTTPS_ONLY; done
refused "an rfs datanode refuses the port" 'privileged port' on dn1 "$rfs" datanode
for machine in nn1 dn1 dn2; do
  add_settings $machine/hdfs-site.xml "dfs.datanode.address=0.0.0.0:$(free_port)" ignore.secure.ports.for.testing=false
done
refused "the check refuses new settings that Apache does not use yet" 'cannot be migrated' on nn1 "$rfs" adopt --check

daemon stop zkfc nn2 nn1
daemon stop namenode nn2 nn1
for verb in stop start; do daemon $verb journalnode jn1 jn2 jn3; daemon $verb datanode dn1 dn2; done
for port in "${journal_ports[@]}"; do eventually listens "$port"; done
start_active nn1
must on nn1 "$rfs" adopt --check
ok "the check accepts the converted cluster"

daemon stop zkfc nn1
daemon stop namenode nn1
refused "the cutover refuses a wrong keytab for HTTP before the fence" 'would not start' \
  on nn1 "$rfs" namenode --adopt -D "dfs.web.authentication.kerberos.keytab=$secure/hdfs.keytab"
daemon stop datanode dn1
start nn1 ours "$work/nn1" namenode --adopt
start datanode ours "$work/dn1" datanode
eventually has_datanodes 2
copies /second /third "after the cutover"

stop TERM nn1
mv jn2/edits/ha/previous .
refused "the dry run finds a journal node whose fence cannot be undone" 'stays fenced' on nn1 "$rfs" namenode --export --dry-run
mv previous jn2/edits/ha
must on nn1 "$rfs" namenode --export
start_active nn1
copies /third /fourth "after the rollback"
