#!/bin/bash
# kdc.sh DIR: starts Debian's KDC for the realm EXAMPLE.TEST on loopback, and adds its pid to DIR/pids.
# DIR then has krb5.conf, kdc.conf, service.keytab (hdfs/localhost, dn/localhost, HTTP/localhost) and USER.keytab for hdfs, alice, bob and oozie.
# TICKET_LIFETIME is the longest lifetime of tickets, such as 20s. KDC_ADDRESS is an address to listen on instead of loopback.
# OLD_KEY_TYPES=true permits session keys of RC4 and triple DES.
set -euo pipefail
dir=$1; realm=EXAMPLE.TEST; address=${KDC_ADDRESS:-127.0.0.1}; PATH=$PATH:/usr/sbin

kdc=$("$(dirname "$0")/free-port.sh"); export KRB5_CONFIG=$dir/krb5.conf KRB5_KDC_PROFILE=$dir/kdc.conf
cat > "$KRB5_CONFIG" <<END
[libdefaults]
  default_realm = $realm
  dns_lookup_kdc = false
  dns_lookup_realm = false
  dns_canonicalize_hostname = false
  rdns = false
  allow_rc4 = ${OLD_KEY_TYPES:-false}
  allow_des3 = ${OLD_KEY_TYPES:-false}
  udp_preference_limit = 1
[realms]
  $realm = {
    kdc = $address:$kdc
  }
END
cat > "$KRB5_KDC_PROFILE" <<END
[realms]
  $realm = {
    kdc_listen = $address:$kdc
    kdc_tcp_listen = $address:$kdc
    database_name = $dir/principals
    max_life = ${TICKET_LIFETIME:-24h}
    key_stash_file = $dir/stash
  }
END
kdb5_util create -s -r $realm -P "$(openssl rand -hex 16)" > "$dir/kdc.log" 2>&1
add() { kadmin.local -q "addprinc -randkey $1"; kadmin.local -q "ktadd -k $dir/$2.keytab $1"; } >> "$dir/kdc.log" 2>&1
add hdfs/localhost service; add dn/localhost service; add HTTP/localhost service; for user in hdfs alice bob oozie; do add $user $user; done
krb5kdc -n < /dev/null >> "$dir/kdc.log" 2>&1 & echo $! >> "$dir/pids"
for _ in $(seq 1 200); do (exec 3<> "/dev/tcp/$address/$kdc") 2> /dev/null && exit; sleep 0.05; done
echo "the KDC did not start: $(tail -n 2 "$dir/kdc.log")" >&2; exit 1
