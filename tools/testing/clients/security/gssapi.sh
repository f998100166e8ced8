#!/usr/bin/env bash
# The binding to the system's GSSAPI library, against a real KDC.
. "$(dirname "$0")/../lib.sh"
need krb5kdc kadmin.local kinit ktutil
cleanup() { xargs -r kill < "$work/pids"; }

"$compat/kdc.sh" "$work"
export KRB5_CONFIG=$work/krb5.conf KRB5_KDC_PROFILE=$work/kdc.conf KRB5CCNAME=FILE:$work/tickets KRB5RCACHEDIR=$work
for query in "addprinc -randkey stale/localhost" "ktadd -k $work/stale.keytab stale/localhost" "cpw -randkey stale/localhost"; do
  kadmin.local -q "$query" >> "$work/kdc.log" 2>&1
done
kinit -kt "$work/bob.keytab" bob
node "$project/tools/testing/dist/kerberos/main.js" "$work"
ok "logins, wrapped messages, replays, wrong principals, old keys and replaced keys"
