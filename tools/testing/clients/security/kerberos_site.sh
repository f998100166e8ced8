#!/usr/bin/env bash
# A site's krb5.conf, encryption types, keytabs and ticket caches mean the same to rfs and to Hadoop's classes.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/kerberized.sh"
need ktutil keyctl
OLD_KEY_TYPES=true start_secure rfs 1 hadoop.rpc.protection=privacy
kadmin() { kadmin.local -q "$1" >> "$secure/kdc.log" 2>&1; }

mkdir included
printf '%s\n' '[libdefaults]' 'default_realm = CORP.TEST' 'dns_lookup_realm = false' > included/defaults.conf
cat > realms.conf <<END
includedir $work/included
[domain_realm]
  .lake.test = LAKE.TEST
  .eu.lake.test = EU.TEST
  exception.lake.test = OTHER.TEST
  plain.test = PLAIN.TEST
END
hosts=(nn.lake.test a.b.lake.test nn.eu.lake.test exception.lake.test lake.test plain.test nn.plain.test unlisted.test)
ours=$(cd "$project" && KRB5_CONFIG=$work/realms.conf node --input-type=module -e '
  import { httpServicePrincipal, withRealm } from "./common/protocol/dist/kerberos/login.js";
  console.log(process.argv.slice(1).map(httpServicePrincipal).map(withRealm).join("\n"));' "${hosts[@]}")
# Without access to this package, Hadoop silently takes the default realm.
theirs=$(hadoop --add-opens=java.security.jgss/sun.security.krb5=ALL-UNNAMED "-Djava.security.krb5.conf=$work/realms.conf" \
  "$here/KerberosReference.java" "${hosts[@]}")
same "$ours" "$theirs" "the realms of hosts"

sed /default_realm/d "$KRB5_CONFIG" > no-realm.conf
second_namenode=(timeout 60 "$rfs" namenode -D "dfs.namenode.name.dir=$work/unused" -D "dfs.namenode.rpc-address=localhost:$(free_port)"
  -D "dfs.namenode.https-address=localhost:$(free_port)")
KRB5_CONFIG=$work/no-realm.conf refused "no start without a default realm" default_realm "${second_namenode[@]}"
KRB5RCACHEDIR=$work/missing refused "no start without a place for the replay cache" KRB5RCACHEDIR "${second_namenode[@]}"

# both_log_in NAME: the listing is longer than one encrypted packet
both_log_in() {
  login alice
  local by_hadoop; by_hadoop=$(hadoop "-Djava.security.krb5.conf=$KRB5_CONFIG" org.apache.hadoop.fs.FsShell -ls many | grep -c /)
  same "$by_hadoop, $("$rfs" fs -ls many | grep -c /)" "1000, 1000" "$1"
}
login alice
"$rfs" fs -mkdir many
seq -f 'many/%0100g' 1000 | xargs "$rfs" fs -mkdir
all_types=aes256-cts,aes128-cts,aes256-sha2,aes128-sha2,rc4-hmac,des3-cbc-sha1
kadmin "cpw -randkey -keepold -e $all_types krbtgt/EXAMPLE.TEST"
kadmin "ktadd -k $secure/alice.keytab -e $all_types alice"
for type in ${all_types//,/ }; do
  kadmin "ktadd -k $secure/service.keytab -e $type hdfs/localhost"
  kadmin "setstr hdfs/localhost session_enctypes $type"
  sed "/libdefaults/a allow_weak_crypto = true\npermitted_enctypes = $type" "$KRB5_CONFIG" > client.conf
  KRB5_CONFIG=$work/client.conf both_log_in "both clients log in with $type"
done

# Keytabs for Active Directory are often made from the password, with a guessed version of the key. Java accepts them.
kadmin "delstr hdfs/localhost session_enctypes"
kadmin "cpw -pw sesame -e aes256-cts hdfs/localhost"
printf '%s\n' 'addent -password -p hdfs/localhost -k 1 -e aes256-cts' sesame 'wkt guessed.keytab' | ktutil > /dev/null
mv guessed.keytab "$secure/service.keytab"
both_log_in "a keytab with the right key under another version"

without_tickets() { KRB5CCNAME=$work/none KRB5KEYTAB=$secure/alice.keytab "$@"; }
without_tickets env KRB5PRINCIPAL=alice "$rfs" fs -test -d many || wrong "KRB5KEYTAB is not used"
refused "KRB5KEYTAB without a principal" "set KRB5PRINCIPAL too" without_tickets "$rfs" fs -ls many
refused "another principal's tickets" "no valid Kerberos ticket" env KRB5PRINCIPAL=bob "$rfs" fs -ls many

mkdir collection
for cache in "$work/plain" "DIR:$work/collection" KEYRING:session:rfs; do
  KRB5CCNAME=$cache keyctl session - sh -c 'kinit -kt "$1" alice && "$0" fs -ls many' "$rfs" "$secure/alice.keytab" > listing 2> said ||
    wrong "$cache: $(cat said)"
  same "$(grep -c / listing)" 1000 "rfs reads the ticket cache ${cache/$work/...}"
done
