# Starts a secure HA cluster of Apache with $journal_nodes journal nodes and two datanodes. Only nn1 runs, and alice has a home.
source "$here/daemons_lib.sh"
need java krb5kdc kadmin.local kinit
secure=$work/secure
stop_ha() { stop_all; [ ! -e "$secure/pids" ] || "$compat/secure.sh" down "$secure"; }
cleanup() { stop_ha; }
NAMENODE=server.namenode.NameNode DATANODE=server.datanode.DataNode

journals=(); for _ in $(seq 1 "$journal_nodes"); do journals+=("$(free_port)"); done
service1=$(free_port) service2=$(free_port)
(cd "$project" && NAMENODES=2 "$compat/secure.sh" up none "$secure" 2 dfs.heartbeat.interval=1 \
  "dfs.namenode.shared.edits.dir=qjournal://$(printf 'localhost:%s\n' "${journals[@]}" | paste -sd';')/secure" \
  "dfs.namenode.servicerpc-address.secure.nn1=localhost:$service1" "dfs.namenode.servicerpc-address.secure.nn2=localhost:$service2" \
  'dfs.journalnode.kerberos.principal=hdfs/localhost@EXAMPLE.TEST' "dfs.journalnode.keytab.file=$secure/service.keytab" \
  'dfs.journalnode.kerberos.internal.spnego.principal=HTTP/localhost@EXAMPLE.TEST' 'dfs.ha.fencing.methods=shell(true)' \
  ipc.client.connect.max.retries=1)
. "$secure/env"
export KRB5RCACHEDIR=$secure
cd "$work"
nn1=$secure/conf-nn1 nn2=$secure/conf-nn2
activate() { "$rfs" haadmin -transitionToActive "$1"; }
with_token() { KRB5CCNAME=none HADOOP_TOKEN_FILE_LOCATION=$1 "${@:2}"; }
all_files() { with_token "$1" "$rfs" fs -cat '/user/alice/*' | digest; }

for port in "${journals[@]}"; do
  start "journal$port" apache "$secure/conf" qjournal.server.JournalNode -D "dfs.journalnode.edits.dir=$work/journal$port" \
    -D "dfs.journalnode.rpc-address=localhost:$port" -D "dfs.journalnode.https-address=localhost:$(free_port)"
done
for port in "${journals[@]}"; do wait_for while_running listens "$port"; done
once apache "$nn1" $NAMENODE -format -nonInteractive > format.log 2>&1 || wrong "the format: $(tail format.log)"
cp -r "$secure/name-nn1" "$secure/name-nn2"
start nn1 apache "$nn1" $NAMENODE
for number in 1 2; do start "dn$number" apache "$secure/conf$number" $DATANODE; done
login hdfs
wait_for while_running activate nn1
wait_for while_running serves 2
"$rfs" fs -mkdir -p /user/alice
"$rfs" fs -chown alice /user/alice
