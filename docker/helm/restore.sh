#!/bin/sh
# Restores the namespace of a release from a backup, on all namenodes of all nameservices. It needs only kubectl.
set -eu
usage() {
  cat << END
Usage: restore.sh [-n NAMESPACE] [--yes] [--keep-credentials] RELEASE [FILE]

Stops all namenodes, and restores the newest backup on any of their volumes, or the local FILE. All changes since that backup are
lost. It lists them and asks first, unless --yes is given. Then it starts the namenodes, and restarts the other daemons.
The restore revokes all tokens and S3 keys. With --keep-credentials they stay valid, also those that were revoked after the backup.
END
}
namespace='' yes='' keep=''
while [ $# -gt 0 ]; do
  case $1 in
    -n) namespace=$2; shift ;;
    --yes) yes=y ;;
    --keep-credentials) keep=$1 ;;
    -h | --help) usage; exit 0 ;;
    -*) usage >&2; exit 2 ;;
    *) break ;;
  esac
  shift
done
[ $# = 1 ] || [ $# = 2 ] || { usage >&2; exit 2; }
release=$1 file=${2:-}
own=app.kubernetes.io/name=rfs,app.kubernetes.io/instance=$release
k() { kubectl ${namespace:+-n "$namespace"} "$@"; }
fail() { echo "restore.sh: $*" >&2; exit 1; }
names() { k get "$1" -l "$2" -o jsonpath='{.items[*].metadata.name}'; }

[ -z "$file" ] || [ -r "$file" ] || fail "cannot read $file"
root=$(names statefulsets "$own,app.kubernetes.io/component=namenode")
[ -n "$root" ] || fail "the release $release has no namenodes in this namespace"
groups=$(names statefulsets "$own,rfs/members")
members=$(k get statefulset "$root" -o jsonpath='{.metadata.labels.rfs/members}')
numbers=$(seq 0 $((members - 1)))

# Starts a pod that has the volumes and settings of member $2 of the StatefulSet $1, and only waits.
start_helper() {
  claims=
  for volume in $(k get statefulset "$1" -o jsonpath='{.spec.volumeClaimTemplates[*].metadata.name}'); do
    k get pvc "$volume-$1-$2" > /dev/null || fail "scale $1 to $members once, so that Kubernetes creates this volume"
    claims="$claims,{\"op\":\"add\",\"path\":\"/spec/volumes/-\",\"value\":{\"name\":\"$volume\",\"persistentVolumeClaim\":{\"claimName\":\"$volume-$1-$2\"}}}"
  done
  for field in readinessProbe livenessProbe startupProbe lifecycle; do claims="$claims,{\"op\":\"remove\",\"path\":\"/spec/containers/0/$field\"}"; done
  printf '{"apiVersion":"v1","kind":"Pod","metadata":{"name":"%s","labels":{"rfs/restore":"%s"}},"spec":%s}' \
    "restore-$1-$2" "$release" "$(k get statefulset "$1" -o jsonpath='{.spec.template.spec}')" |
    k patch --local -f - -o json --type json -p "[{\"op\":\"add\",\"path\":\"/spec/terminationGracePeriodSeconds\",\"value\":1},
      {\"op\":\"add\",\"path\":\"/spec/containers/0/command\",\"value\":[\"sleep\",\"infinity\"]}$claims]" | k create -f - > /dev/null
}
# at MEMBER COMMAND...: runs a command on the volumes of a member, such as rfs-namenode-0.
at() { member=$1; shift; k exec -i "restore-$member" -- env "POD=$member" "DAEMON_HOST=$member.${member%-*}.$domain" "$@"; }

# Members of the old and of the restored group must never run together, so a failed restore leaves all of them stopped.
changed=
finish() {
  k delete pods -l "rfs/restore=$release" > /dev/null
  # shellcheck disable=SC2086 # a list of names
  if [ -n "$changed" ]; then echo "restore.sh: the restore is incomplete, and the namenodes stay stopped. Run it again." >&2
  else k scale statefulset $groups --replicas "$members" > /dev/null; fi
}
trap finish EXIT
trap 'exit 130' INT TERM

echo "Stopping the namenodes"
k delete pods -l "rfs/restore=$release" > /dev/null
# shellcheck disable=SC2086 # a list of names
k scale statefulset $groups --replicas 0 > /dev/null
for group in $groups; do
  for number in $numbers; do
    k wait --for delete "pod/$group-$number" --timeout 5m > /dev/null ||
      fail "$group-$number does not stop. If its node is lost for good, delete that node first"
    start_helper "$group" "$number"
  done
done
k wait --for condition=Ready pods -l "rfs/restore=$release" --timeout 10m > /dev/null
domain=$(k get statefulset "$root" -o jsonpath='{.metadata.namespace}').svc

if [ -z "$file" ]; then
  newest=$(for number in $numbers; do
    at "$root-$number" find /backups -maxdepth 1 -name '*.backup' -printf "%T@ $root-$number %p\n" < /dev/null
  done | sort -rn | head -n 1 | cut -d' ' -f2-)
  [ -n "$newest" ] || fail "no namenode has a file /backups/*.backup. Name a local file"
  echo "The newest backup is ${newest#* } of ${newest%% *}"
fi
for group in $groups; do
  for number in $numbers; do
    if [ -n "$file" ]; then cat "$file"; else at "${newest%% *}" cat "${newest#* }" < /dev/null; fi |
      at "$group-$number" sh -c 'cat > /tmp/restore.backup'
  done
  at "$group-0" rfs backup --verify /tmp/restore.backup < /dev/null
  # Any member may be behind the others or have lost its volume, so all of them list the changes since the backup.
  for number in $numbers; do
    at "$group-$number" /scripts/namenode.sh restore --dry-run /tmp/restore.backup < /dev/null ||
      echo "$group-$number cannot list the changes since the backup."
  done | awk '!printed[$0]++'
done
[ -n "$keep" ] || echo "The restore revokes all tokens and S3 keys, because --keep-credentials was not given."
[ -n "$yes" ] || { printf 'Restore this backup? [y/N] '; read -r yes; }
[ "$yes" = y ] || fail "nothing was changed"

changed=y
for group in $groups; do
  at "$group-0" /scripts/namenode.sh restore --overwrite ${keep:+"$keep"} /tmp/restore.backup < /dev/null > /dev/null
  # The others join the restored member with empty directories. Their old ones stay until the next restore.
  for number in $numbers; do
    [ "$number" = 0 ] || at "$group-$number" sh -c '[ ! -e /data/name ] || { rm -rf /data/name.old && mv /data/name /data/name.old; }' < /dev/null
  done
done
changed=

echo "Starting the namenodes, and restarting the other daemons"
trap - EXIT
finish
others="$own,app.kubernetes.io/component in (datanode,s3,mirror)"
k annotate pods -l "$others" --overwrite rfs/force-stop=true > /dev/null
k delete pods -l "$others" > /dev/null
for each in $(names statefulsets "$own"); do
  k wait --for "jsonpath={.status.readyReplicas}=$(k get statefulset "$each" -o jsonpath='{.spec.replicas}')" "statefulset/$each" --timeout 30m > /dev/null
done
run="kubectl ${namespace:+-n $namespace }exec $root-0 -- rfs"
cat << END
The backup is restored. The cluster is in safe mode, and deletes nothing. Read the loss report, and then accept the loss:
  $run restore --report
  $run dfsadmin -safemode forceExit
END
