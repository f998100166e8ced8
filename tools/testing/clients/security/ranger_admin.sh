#!/usr/bin/env bash
# A namenode with Kerberos takes policies, roles and tags from Apache's Ranger Admin: without the permission for tags, with it,
# and after Ranger Admin has lost its sessions.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/kerberized.sh"
source "$here/ranger_admin_lib.sh"
cleanup() { stop_ranger; stop_secure; }

start_secure rfs 1 dfs.namenode.inode.attributes.provider.class=org.apache.ranger.authorization.hadoop.RangerHdfsAuthorizer \
  ranger.plugin.hdfs.{service.name=lake,"policy.rest.url=$RANGER",policy.pollIntervalMs=500} xasecure.add-hadoop-authorization=true
"$rfs" fs -mkdir -p /sales/customers
"$rfs" fs -chmod -R 700 /sales
start_ranger

# edited PATH STATEMENT: the JSON at that path of the API, after a Python statement has changed it as d
edited() { ranger_call GET "$1" | python3 -c "import json,sys; d=json.load(sys.stdin); $2; print(json.dumps(d))"; }
permit() { ranger_call PUT "$service" "$(edited "$service" "d['configs']['$1']='hdfs'")" > /dev/null; }
is_logged() { grep -q "$1" "$secure/nn.log"; }
lists() { "$rfs" fs -ls "$1" > "$work/said" 2>&1; }
is_denied() { ! lists "$1" && grep -q 'Permission denied' "$work/said"; }
service=public/v2/api/service/name/lake

ranger_call POST public/v2/api/service '{"name": "lake", "type": "hdfs", "configs": {"username": "hdfs", "password": "unused",
  "fs.default.name": "'"$HDFS"'", "hadoop.security.authorization": "true", "hadoop.security.authentication": "kerberos"}}' > /dev/null
has_tag_service() { ranger_call GET "$service" | grep -oP '"tagService":"\K[^"]+' > "$work/tag-service"; }
wait_for has_tag_service
ok "Ranger links a tag service to the new service"
for permission in policy.download.auth.users tag.download.auth.users; do
  wait_for is_logged "$permission of the service lake"
  ok "the log names the missing $permission"
  permit $permission
done

ranger_call POST xusers/secure/users '{"name": "alice", "firstName": "Alice", "password": "Unused123", "userRoleList": ["ROLE_USER"]}' > /dev/null
ranger_call POST public/v2/api/roles '{"name": "analysts", "users": [{"name": "alice"}]}' > /dev/null
login alice
wait_for lists /
is_denied /sales || wrong "without a policy: $(cat "$work/said")"
ok "the default policies are loaded, and modes decide"

ranger_call POST public/v2/api/policy '{"service": "lake", "name": "sales", "resources": {"path": {"values": ["/sales"], "isRecursive": true}},
  "policyItems": [{"roles": ["analysts"], "accesses": [{"type": "read"}, {"type": "execute"}]}]}' > /dev/null
wait_for lists /sales/customers
ok "a policy for a role opens a directory"

ranger_call POST public/v2/api/policy '{"service": "'"$(< "$work/tag-service")"'", "name": "personal", "resources": {"tag": {"values": ["PII"]}},
  "denyPolicyItems": [{"groups": ["public"], "accesses": [{"type": "hdfs:read"}]}]}' > /dev/null
ranger_call PUT tags/importservicetags/ '{"op": "add_or_update", "serviceName": "lake", "tagDefinitions": {"1": {"name": "PII"}},
  "tags": {"1": {"type": "PII"}}, "resourceToTagIds": {"1": [1]},
  "serviceResources": [{"id": 1, "serviceName": "lake", "resourceElements": {"path": {"values": ["/sales/customers"], "isRecursive": true}}}]}' > /dev/null
wait_for is_denied /sales/customers
lists /sales || wrong "beside the tag: $(cat "$work/said")"
ok "a tag's policy denies the tagged directory, and no other"

stop_ranger
lists /sales || wrong "without Ranger Admin: $(cat "$work/said")"
run_ranger
ranger_call DELETE 'public/v2/api/policy?servicename=lake&policyname=sales' > /dev/null
wait_for is_denied /sales
ok "the policies outlast a restart of Ranger Admin, and the next change arrives"
