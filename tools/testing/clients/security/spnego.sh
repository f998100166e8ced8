#!/usr/bin/env bash
# WebHDFS with Kerberos over HTTPS, with PKCS12 stores: curl --negotiate, the cookie, delegation tokens, a proxy user,
# Hadoop's shell and ours.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need curl krb5kdc kinit keytool
cleanup() { "$compat/secure.sh" down "$work/secure"; }
(cd "$project" && "$compat/secure.sh" up "$TARGET" "$work/secure" 1 > /dev/null)
source "$work/secure/env"
root=$WEB/webhdfs/v1 shell=org.apache.hadoop.fs.FsShell swebhdfs=swebhdfs://${WEB#https://}
web() { curl -sS --cacert "$CA" "$@"; }
negotiate() { web --negotiate -u : "$@"; }
status() { "$@" -o /dev/null -w '%{http_code}'; }
field() { python3 -c "import json,sys; print(json.load(sys.stdin)$1)"; }
cd "$work"

same "$(status negotiate "$root/?op=LISTSTATUS&user.name=hdfs")" 401 "no ticket, no entry"
login hdfs
for path in "user?op=MKDIRS" "user/alice?op=MKDIRS&permission=700"; do negotiate -f -X PUT "$root/$path" > /dev/null; done
negotiate -f -X PUT "$root/user/alice?op=SETOWNER&owner=alice"
login alice
random_bytes 5 > data
web -f -T data "$(negotiate -f -X PUT -c cookies "$root/user/alice/data?op=CREATE&noredirect=true" | field "['Location']")"
same "$(negotiate -fL "$root/user/alice/data?op=OPEN" | digest)" "$(digest < data)" "curl --negotiate writes and reads"
same "$(web -b cookies "$root/?op=GETHOMEDIRECTORY" | field "['Path']")" /user/alice "the cookie is a login"
sed -i s/u=alice/u=hdfs/ cookies
[ "$(status web -b cookies "$root/?op=GETHOMEDIRECTORY")" != 200 ] || wrong "a changed cookie is accepted"

token=$(negotiate -f "$root/?op=GETDELEGATIONTOKEN&renewer=bob" | field "['Token']['urlString']")
python3 -c "import base64,sys; assert b'SWEBHDFS delegation' in base64.urlsafe_b64decode(sys.argv[1] + '==')" "$token"
same "$(web -fL "$root/user/alice/data?op=OPEN&delegation=$token" | digest)" "$(digest < data)" "a delegation token reads"
same "$(status negotiate -X PUT "$root/?op=RENEWDELEGATIONTOKEN&token=$token")" 403 "its owner is not its renewer"
login bob
same "$(status negotiate -X PUT "$root/?op=RENEWDELEGATIONTOKEN&token=$token")" 200 "the renewer renews it"
negotiate -f -X PUT "$root/?op=CANCELDELEGATIONTOKEN&token=$token"
same "$(status web "$root/user/alice?op=LISTSTATUS&delegation=$token")" 403 "and cancels it"
same "$(status negotiate "$root/user/alice?op=LISTSTATUS&doas=alice")" 403 "bob may not act for alice"
login oozie
same "$(negotiate -fL "$root/user/alice/data?op=OPEN&doas=alice" | digest)" "$(digest < data)" "oozie may"

login alice
hadoop $shell -cp "$swebhdfs/user/alice/data" "$swebhdfs/user/alice/copy"
"$rfs" fs -cp "$swebhdfs/user/alice/copy" "$swebhdfs/user/alice/ours"
same "$("$rfs" fs -cat "$swebhdfs/user/alice/ours" | digest)" "$(digest < data)" "Hadoop's shell and ours over swebhdfs://"
hadoop org.apache.hadoop.hdfs.tools.DFSck /user/alice 2> said | grep 'is HEALTHY' > /dev/null || wrong "hdfs fsck: $(head said)"
"$rfs" fsck /user/alice 2> /dev/null | grep 'is HEALTHY' > /dev/null || wrong "rfs fsck"
ok "hdfs fsck and rfs fsck"

login hdfs
negotiate -f -X PUT "$root/lost%2Bfound?op=MKDIRS&permission=777" > /dev/null
login alice
block=$("$rfs" fsck /user/alice/data -files -blocks | grep -o 'blk_[0-9]*' | sed -n 1p)
# The first chunk stays intact, so that there is something to copy.
find "$work/secure" -name "$block" -exec dd if=/dev/zero of={} bs=512 seek=1 count=1 conv=notrunc status=none \;
if "$rfs" fs -cat /user/alice/data > /dev/null 2>&1; then wrong "a damaged file was read"; fi
has_remains() {
  "$rfs" fsck /user/alice/data -move > said 2>&1 || true
  "$rfs" fs -test -d /lost+found/user/alice/data
}
wait_for has_remains
same "$("$rfs" fs -stat %u /lost+found/user/alice/data/0)" alice "fsck -move copies as its caller"
