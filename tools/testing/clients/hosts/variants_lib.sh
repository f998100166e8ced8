# The kinds of cluster on which histories run. Each has the host `client`. Scripts source this file after hosts_lib.sh.

# start_variant NAME [NAME=VALUE...]
start_variant() {
  declare -F "variant_$1" > /dev/null || wrong "there is no variant $1, only: $(compgen -A function variant_ | cut -d_ -f2- | xargs)"
  "variant_$1" "${@:2}"
}

# start_all [NAME=VALUE...]: creates the hosts of all roles and those in `more_hosts`, and starts the daemons
more_hosts=()
start_all() {
  # shellcheck disable=SC2046 # a list of hosts
  hosts up $(printf '%s\n' "${namenodes[@]}" "${journalnodes[@]}" "${datanodes[@]}" | sort -u) client "${more_hosts[@]}"
  configure "$@"
  start_daemons
}

variant_plain() { start_all "$@"; }

variant_five_members() {
  namenodes=(node{1..5})
  start_all "$@"
}

variant_journal_node() {
  namenodes=(node1 node2) journalnodes=(node3)
  start_all "$@"
}

variant_erasure_coding() {
  datanodes=(node{1..5})
  start_all "$@"
  client ec -enablePolicy -policy RS-3-2-1024k &> "$work/said"
  client fs -mkdir -p /history/files
  client ec -setPolicy -path /history/files -policy RS-3-2-1024k > /dev/null
  export STRIPED=true
}

# The namenodes of ns2 share the hosts with those of the root group, so a fault hits both.
variant_federation() {
  local conf=$HOSTS_DIR/conf-ns2
  start_all "$@"
  mkdir "$conf"
  # shellcheck disable=SC2046 # a list of settings
  hadoop_xml fs.defaultFS=hdfs://ns2 $(nameservice_settings ns2 8030 9880) dfs.nameservice.id=ns2 rfs.namenode.format.wait=0 \
    "rfs.cluster.secret-file=$HOSTS_DIR/cluster-secret" 'dfs.namenode.name.dir=${env.HOST_DIR}/name-ns2' \
    "rfs.federation.root=$(commas "${namenodes[@]/%/:8020}")" "$@" > "$conf/hdfs-site.xml"
  HOSTS_CONF=$conf start_namenodes ns2-namenode
  HOSTS_CONF=$conf wait_for all_vote
  client federation add node1:8030 > /dev/null
}

variant_s3() {
  start_all "$@"
  start_gateway node1
  start_gateway node2
  export S3_GATEWAYS=node1,node2
}

# The host `spare` is a second site with a cluster of its own.
variant_mirror() {
  local conf=$HOSTS_DIR/conf-spare
  more_hosts=(spare)
  start_all "$@"
  hosts delay 40 spare
  mkdir "$conf"
  hadoop_xml fs.defaultFS=hdfs://spare:8020 'dfs.namenode.name.dir=${env.HOST_DIR}/name' rfs.namenode.format.wait=0 \
    'dfs.datanode.data.dir=${env.HOST_DIR}/blocks' > "$conf/hdfs-site.xml"
  HOSTS_CONF=$conf hosts start spare namenode "$rfs" namenode
  HOSTS_CONF=$conf hosts start spare datanode "$rfs" datanode
  await_log spare datanode 'sent a full block report'
}

# Calls and blocks are encrypted. Members use TLS with each other, and HTTP is HTTPS.
variant_kerberos() {
  local host kdc=$HOSTS_DIR/kdc keytab='${env.HOST_DIR}/keytab' role principals=()
  need krb5kdc kadmin.local kinit
  hosts up "${namenodes[@]}" client kdc
  KDC_ADDRESS=$(awk '$2 == "kdc" { print $1 }' "$HOSTS_DIR/zone") hosts on kdc "$compat/kdc.sh" "$kdc"
  export KRB5_CONFIG=$kdc/krb5.conf KRB5_KDC_PROFILE=$kdc/kdc.conf KRB5CCNAME=FILE:$kdc/tickets KRB5RCACHEDIR=$kdc
  for host in "${namenodes[@]}"; do
    for role in hdfs HTTP; do
      printf '%s\n' "addprinc -randkey $role/$host" "ktadd -k $HOSTS_DIR/$host/keytab $role/$host" | kadmin.local &>> "$kdc/kdc.log"
    done
  done
  hosts on client kinit -kt "$kdc/hdfs.keytab" hdfs
  for role in namenode datanode; do
    principals+=("dfs.$role.kerberos.principal=hdfs/_HOST@EXAMPLE.TEST" "dfs.$role.keytab.file=$keytab")
  done
  "$rfs" cert "$work/certificates" "$(commas "${namenodes[@]}")" &> "$work/cert.log"
  configure hadoop.security.authentication=kerberos hadoop.rpc.protection=privacy "${principals[@]}" dfs.http.policy=HTTPS_ONLY \
    dfs.web.authentication.kerberos.principal=HTTP/_HOST@EXAMPLE.TEST "dfs.web.authentication.kerberos.keytab=$keytab" \
    dfs.block.access.token.enable=true dfs.data.transfer.protection=privacy \
    dfs.encrypt.data.transfer.cipher.suites=AES/CTR/NoPadding "$@"
  RFS_TLS_DIRECTORY=$work/certificates/node1 start_daemons
}
