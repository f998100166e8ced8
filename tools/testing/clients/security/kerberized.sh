# What the scripts with a KDC share. They source this file after lib.sh.
need krb5kdc kadmin.local kinit

# start_secure apache|rfs DATANODES [NAME=VALUE...]: see tools/testing/compat/secure.sh, also for what this defines.
# Datanodes have their own principal, which is no superuser. alice gets a home directory.
start_secure() {
  secure=$work/secure
  (cd "$project" && "$compat/secure.sh" up "$1" "$secure" "$2" 'dfs.datanode.kerberos.principal=dn/_HOST@EXAMPLE.TEST' \
    'dfs.namenode.kerberos.principal=hdfs/_HOST@EXAMPLE.TEST' "${@:3}" > /dev/null)
  . "$secure/env"
  export KRB5_KDC_PROFILE=$secure/kdc.conf KRB5RCACHEDIR=$secure
  cd "$work"
  login hdfs
  "$rfs" fs -mkdir -p /user/alice
  "$rfs" fs -chown alice /user/alice
  "$rfs" fs -chmod 700 /user/alice
}

stop_secure() { [ ! -e "${secure:-}/pids" ] || "$compat/secure.sh" down "$secure"; }
cleanup() { stop_secure; }

no_faults() {
  ! grep -h '"level":"error"' "$secure"/*.log | cut -c1-1500 | head -n 5 | grep . || wrong "a daemon met a fault"
}

# new_keytab NAME PRINCIPAL...: gives the principals new keys, and drops their old ones
new_keytab() {
  kadmin.local -q "ktadd -k $secure/$1.keytab ${*:2}"
  for principal in "${@:2}"; do kadmin.local -q "ktremove -k $secure/$1.keytab $principal old"; done
} >> "$secure/kdc.log" 2>&1
