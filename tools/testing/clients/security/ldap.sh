#!/usr/bin/env bash
# Groups from OpenLDAP, over TLS and with a login: nested groups, POSIX groups, names that try to change the filter, and
# a server that goes away. Hadoop's own LdapGroupsMapping must find the same groups with the same settings.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need /usr/sbin/slapd

base=dc=example,dc=test
mkdir "$work/ldap"
openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=localhost -addext subjectAltName=DNS:localhost \
  -keyout "$work/key.pem" -out "$work/cert.pem" 2> /dev/null
echo sesame > "$work/password"
cat > "$work/slapd.conf" <<END
$(printf 'include /etc/ldap/schema/%s.schema\n' core cosine nis)
modulepath /usr/lib/ldap
moduleload back_mdb
TLSCertificateFile $work/cert.pem
TLSCertificateKeyFile $work/key.pem
database mdb
suffix $base
directory $work/ldap
rootdn cn=reader,$base
rootpw sesame
access to * by users read by anonymous auth
END
entry() { printf '%s\n' "dn: $1,$base" "${1/=/: }" "${@:2}" ''; }
user() { entry "uid=$1" 'objectClass: account' 'objectClass: posixAccount' "cn: $1" "uidNumber: $2" 'gidNumber: 500' 'homeDirectory: /'; }
{
  printf '%s\n' "dn: $base" 'objectClass: domain' 'dc: example' ''
  user alice 1001; user bob 1002; user carol 1003
  entry 'cn=analysts (EU)' 'objectClass: groupOfNames' "member: uid=alice,$base"
  entry cn=dev 'objectClass: groupOfNames' "member: uid=alice,$base" "member: cn=staff,$base"
  entry cn=staff 'objectClass: groupOfNames' "member: cn=dev,$base"
  entry 'uid=dave' 'objectClass: account' 'description: sales (EU)' 'seeAlso: cn=Doe\, Jö,ou=elsewhere' "seeAlso: cn=dev,$base"
  entry cn=sales 'objectClass: groupOfNames' "member: uid=dave,$base"
  entry cn=users 'objectClass: posixGroup' 'gidNumber: 500'
  entry cn=ops 'objectClass: posixGroup' 'gidNumber: 501' 'memberUid: bob'
} | /usr/sbin/slapadd -f "$work/slapd.conf"
plain=$(free_port); secure=$(free_port); unused=$(free_port)
/usr/sbin/slapd -d 0 -f "$work/slapd.conf" -h "ldap://127.0.0.1:$plain ldaps://127.0.0.1:$secure" & slapd=$!
cleanup() { kill $slapd 2> /dev/null; }
listens() { (exec 3<> "/dev/tcp/127.0.0.1/$secure") 2> /dev/null; }
wait_for listens

ldap=hadoop.security.group.mapping.ldap
common=(hadoop.security.group.mapping=org.apache.hadoop.security.LdapGroupsMapping "$ldap.base=$base"
  "$ldap.bind.user=cn=reader,$base" "$ldap.bind.password.file=$work/password" "$ldap.ssl.truststore=$work/cert.pem"
  "$ldap.search.filter.user=(&(objectClass=posixAccount)(uid={0}))")
sorted() { tr ' ' '\n' | sort | xargs -d '\n'; }
# groups_of USER: what the namenode tells Hadoop's `hdfs groups`
groups_of() { hadoop org.apache.hadoop.hdfs.tools.GetGroups "$1" | sed 's/^[^:]*: *//' | sorted; }
cat > "$work/Reference.java" <<'END'
public class Reference {
  public static void main(String[] args) throws Exception {
    var conf = new org.apache.hadoop.conf.Configuration();
    for (int i = 1; i < args.length; i++) conf.set(args[i].split("=", 2)[0], args[i].split("=", 2)[1]);
    System.out.println(String.join(" ", new org.apache.hadoop.security.Groups(conf).getGroupsSet(args[0])));
  }
}
END
# reference USER SETTING...: what Hadoop finds itself
reference() { JAVA_SETTINGS=-Dstdout.encoding=UTF-8 hadoop "$work/Reference.java" "$1" "${common[@]}" "$ldap.url=ldap://localhost:$plain" "${@:2}" | sorted; }
# compare NAME USER GROUPS SETTING...
compare() {
  start_cluster 0 "${common[@]}" "$ldap.url=ldap://localhost:$plain" "${@:4}"
  same "$("$rfs" groups "$2" | sed 's/^[^:]*: *//' | sorted)" "$(sorted <<< "$3")" "$1"
  same "$(reference "$2" "${@:4}")" "$(sorted <<< "$3")" "Hadoop finds the same"
  stop_cluster; rm -r "$CLUSTER" "$work/up.json"
}

posix=("$ldap.search.filter.group=(objectClass=posixGroup)" "$ldap.search.attr.member=memberUid" "$ldap.posix.attr.uid.name=uid")
compare "POSIX groups" bob "ops users" "${posix[@]}"
compare "filters with spaces, parentheses in a value and old escapes" dave sales \
  "$ldap.search.filter.user=(& (description=sales (EU)) (description=*\(EU\)) (uid={0}) )" \
  "$ldap.search.filter.group=(objectClass=groupOfNames) (! (cn=dev))"
compare "a user's own list of groups, with escapes" dave "Doe, Jö dev" "$ldap.search.filter.user=uid={0}" "$ldap.search.attr.memberof=seeAlso"

provider=localjceks://file$work/passwords.jceks
hadoop org.apache.hadoop.security.alias.CredentialShell create reader -value sesame -provider "$provider" > /dev/null
hadoop org.apache.hadoop.security.alias.CredentialShell create "$ldap.ssl.truststore.password" -value trusted -provider "$provider" > /dev/null
keytool -importcert -noprompt -file "$work/cert.pem" -keystore "$work/trust.p12" -storepass trusted 2> /dev/null
compare "passwords in a credential provider" bob "ops users" "${posix[@]}" "hadoop.security.credential.provider.path=$provider" \
  "$ldap.bind.password.alias=reader" "$ldap.bind.password.file=/dev/null" "$ldap.ssl=true" "$ldap.ssl.truststore=$work/trust.p12" \
  "$ldap.url=ldaps://localhost:$secure"

nested=("$ldap.search.filter.group=(objectClass=groupOfNames)" "$ldap.search.group.hierarchy.levels=3")
start_cluster 0 "${common[@]}" "${nested[@]}" "$ldap.url=ldaps://localhost:$unused,ldaps://localhost:$secure"
same "$(groups_of alice)" "$(sorted <<< 'analysts (EU) dev staff')" "nested groups over TLS, from the second server"
same "$(groups_of 'al*')" "" "a name cannot change the filter"
"$rfs" fs -mkdir /staff /not-staff
"$rfs" fs -chgrp staff /staff /not-staff
"$rfs" fs -chmod 770 /staff
"$rfs" fs -chmod 707 /not-staff
# list USER PATH
list() { { HADOOP_USER_NAME=$1 "$rfs" fs -ls "$2" 2>&1 && echo allowed || true; } | grep -o 'Permission denied\|are unknown\|^allowed'; }
same "$(list alice /staff), $(list bob /staff), $(list alice /not-staff)" "allowed, Permission denied, Permission denied" "permissions follow the groups"
diagnosis() { { "$rfs" doctor -D hadoop.security.group.mapping=org.apache.hadoop.security.LdapGroupsMapping || true; } | grep -o 'can\w* search LDAP'; }
same "$(diagnosis)" "can search LDAP" "doctor reaches the server"

kill $slapd; wait $slapd || true
same "$(list alice /staff)" allowed "known groups outlast the server"
same "$(list carol /not-staff)" "are unknown" "without the server, a new user is refused, and does not count as in no group"
"$rfs" dfsadmin -refreshUserToGroupsMappings > /dev/null
same "$(list "$(id -un)" /staff)" allowed "the superuser needs no groups"
same "$(diagnosis)" "cannot search LDAP" "doctor reports the outage"
! grep -r sesame "$CLUSTER/logs" || wrong "the password is in a log"
