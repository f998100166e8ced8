#!/usr/bin/env bash
# migration.sh VERSION [secure] [NAME=VALUE...]: follows the migration guide with the cluster of cluster_lib.sh, through the cutover, the
# replacement of a datanode and the rollback. After each step, the files must be unchanged, and that version's shell must print the same.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/adoption_lib.sh"
source "$here/cluster_lib.sh" "$@" "${workload_settings[@]}" dfs.namenode.decommission.interval=1 \
  dfs.client.block.write.locateFollowingBlock.{initial.delay.ms=20,retries=12}
seed=${SEED:-1} left_out=(append truncate concat replication zone) dialect=()
[[ $version != 2.* ]] || left_out+=(striping)
[[ $version == 3.[4-9].* ]] || dialect=(old)
# An open file would hold up the decommissioning.
[[ $version != 2.7.* ]] || { left_out+=(open); dialect+=(closed); }
export OPEN_REPLICAS=2
seq -s, 1 400 > numbers

# change_randomly SEED STEPS
change_randomly() { workload "$@" "${left_out[@]}" >> steps; }

# transcript: runs the commands of the standard input in Hadoop's shell. Those that begin with ! must fail.
transcript() {
  local line
  while read -r line; do
    [ -n "$line" ] || continue
    echo "\$ $line"
    if [[ $line == '!'* ]]; then ! client "${line#! }" || wrong "$line has worked"; else must client "$line"; cat said; fi
  done
}

# change DIRECTORY
change() {
  transcript <<END
dfs -mkdir -p $1/inner $1/zone
${secure:+crypto -createZone -keyName key -path $1/zone}
dfs -put numbers $1/zone/file
dfs -put numbers $1/file
dfs -setfacl --set user::rw-,user:ann:rw-,group::---,other::--- $1/file
dfs -setfacl -m default:group:staff:r-x $1/inner
dfs -setfattr -n user.color -v red $1/file
dfs -cp -pax $1/file $1/copy
dfs -cp $1/file $1/inner
dfs -touchz $1/empty $1/deleted
dfs -chmod 1770 $1/inner
dfs -chown ann:staff $1/empty
dfs -setrep 1 $1/empty
storagepolicies -setStoragePolicy -path $1 -policy HOT
dfsadmin -setQuota 100 $1/inner
dfsadmin -setSpaceQuota 10g -storageType DISK $1/inner
dfsadmin -allowSnapshot $1
dfs -createSnapshot $1 first
dfs -appendToFile numbers $1/file
dfs -truncate -w 1000 $1/copy
dfs -mv $1/empty $1/renamed
dfs -rm -skipTrash $1/deleted
! dfs -cat $1/deleted
! dfs -mkdir $1/file
! dfs -rm -r -skipTrash $1
END
  # Apache's namenode lets -w return early if a snapshot has the block.
  eventually is_closed "$1/copy"
}

is_closed() { client fsck "$1" | grep -E 'Total files:\s+1$'; }

# inspect DIRECTORY
inspect() {
  transcript <<END
dfs -ls -R $1 $1/.snapshot/first
dfs -getfacl -R $1
dfs -getfacl $1/.snapshot/first/file
dfs -getfattr -R -d $1
dfs -cat $1/{file,copy,zone/file} $1/.snapshot/first/{file,copy}
dfs -checksum $1/{file,copy} $1/.snapshot/first/{file,copy}
dfs -count -q $1/inner $1/zone
$([[ $version == 2.7.* ]] || echo "dfs -count -q -t DISK,SSD $1/inner")
dfs -du $1/zone
dfs -stat %n,%b,%o,%r,%F $1/*
storagepolicies -getStoragePolicy -path $1
snapshotDiff $1 first .
END
}

# use_shell NAME: changes and inspects a new directory, and compares the output with that for the first one
directories=()
use_shell() {
  local directory=/shell${#directories[@]}
  directories+=("$directory")
  { change "$directory"; inspect "$directory"; } | sed -E "s,$directory,/shell,g; s/[0-9-]{10} [0-9:]{5}/TIME/" > ".$directory"
  diff shell0 ".$directory" >&2 || wrong "the shell of Hadoop $version prints something else $1"
  transcript > reports <<END
dfs -df
dfsadmin -report
dfsadmin -printTopology
storagepolicies -listPolicies
fsck $directory -files -blocks -locations
END
  ok "the shell of Hadoop $version works $1"
}

state() {
  local directory
  for directory in "${directories[@]}"; do inspect "$directory"; done
  transcript <<< $'crypto -listZones\ncacheadmin -listPools\ncacheadmin -listDirectives'
  "$rfs" fs -getfacl /shell0/file | grep user:ann:rw- || wrong "rfs's shell does not show the ACL"
  "$rfs" fs -count -u /shell0/zone
  # With ordered deletion, Apache shows a deleted snapshot as NAME#ID until its turn comes. rfs has deleted it.
  facts "${dialect[@]}" | grep -vE '/\.snapshot/[^/ ]*#[0-9]'
}

# verify NAME: compares the state with the file `before`, and then uses the shell
verify() {
  state > after
  diff before after >&2 || wrong "the files differ $1"
  ok "contents, checksums, ACLs and snapshots are the same $1"
  use_shell "$1"
}

save_images() { local verb; for verb in '-safemode enter' -saveNamespace '-safemode leave'; do must client dfsadmin "$verb"; done; }

fill_apache() {
  local kind
  [ -z "$secure" ] || must client key create key
  change_randomly "$seed" 150
  save_images
  change_randomly $((seed + 1000)) 100
  use_shell "with Apache's namenode"
  state > before
  for kind in '^inode /w.*/\.snapshot/' '^acl /w.*user:' '^xattrs /w.*='; do grep -q "$kind" before || wrong "the workload has left no $kind"; done
  ! grep '^content .* ERROR' before >&2 || wrong "Apache cannot read its files"
}

check() {
  local file
  if [[ $version == 2.7.* || $version == 3.[01].* ]]; then
    refused "the check demands tokens for old datanodes" "rfs.block.access.token.fields to hadoop-${version%%.*}" on nn1 "$rfs" adopt --check
    for file in */hdfs-site.xml; do add_settings "$file" "rfs.block.access.token.fields=hadoop-${version%%.*}"; done
  fi
  must on nn1 "$rfs" adopt --check
  grep -q "A rollback writes layout ${layout#*=} " said || wrong "the check does not name the layout: $(cat said)"
  ! grep -E 'untested|are unknown' said >&2 || wrong "the check does not know Hadoop $version"
  must on nn1 "$rfs" adopt --prepare
}

has_voters() { [ "$("$rfs" haadmin -status --json | grep -o '"votes": *true' | wc -l)" = "$1" ]; }

cut_over() {
  rm nn1/name/in_use.lock
  refused "the cutover is refused while Apache runs, also without its lock file" 'is running' on nn1 "$rfs" namenode --adopt
  [ -z "$secure" ] || daemon stop zkfc nn2 nn1
  daemon stop namenode nn2 nn1
  start nn1 ours "$work/nn1" namenode --adopt -D rfs.namenode.symlinks.enabled=true
  eventually is_active nn1
  daemon stop journalnode jn1
  install -D -m 600 -t nn2/name nn1/name/cluster-secret
  install -D -m 600 -t jn1/rfs nn1/name/cluster-secret
  start nn2 ours "$work/nn2" namenode -D rfs.namenode.symlinks.enabled=true
  start jn1 ours "$work/jn1" journalnode --id jn1 --name-dir "$work/jn1/rfs" -D "dfs.namenode.rpc-address=localhost:$(free_port)" \
    -D "dfs.namenode.http${secure:+s}-address=localhost:$(free_port)"
  eventually has_datanodes 2
  eventually has_voters 3
  [[ $version != 2.* ]] || refused "the trial refuses erasure coding" 'trial period.*Hadoop 2' "$rfs" ec -setPolicy -path /w -policy RS-6-3-1024k
  [[ $version == 3.[4-9].* ]] || refused "the trial refuses NVDIMM" 'trial period' "$rfs" storagepolicies -setStoragePolicy -path /w -policy ALL_NVDIMM
}

is_decommissioned() { client dfsadmin -report | grep 'Status : Decommissioned'; }
is_replicated() { client fsck / | grep -E 'Under-replicated blocks:\s+0 '; }

replace_datanode() {
  if [[ $version == 2.7.* ]]; then
    start datanode ours "$work/dn3" datanode
    eventually has_datanodes 3
    # The new leader needs new block reports, which Apache's datanodes do not send by themselves.
    must "$rfs" haadmin -transfer nn2
    sed -nE 's/.*dfs.datanode.address<.*:([0-9]+)<.*/127.0.0.1:\1/p' dn1/hdfs-site.xml > excluded
    must client dfsadmin -refreshNodes
    eventually is_decommissioned
    daemon stop datanode dn1
  else
    daemon stop datanode dn1
    start datanode ours "$work/dn1" datanode
    eventually grep 'registered with a namenode' datanode.log
  fi
  eventually is_replicated
}

roll_back() {
  daemon start journalnode jn1
  eventually listens "${journal_ports[0]}"
  must "$rfs" dfsadmin -safemode enter
  if is_active nn1; then first=nn1 second=nn2; else first=nn2 second=nn1; fi
  for member in jn1 $second; do must "$rfs" haadmin -remove "$member"; done
  stop TERM jn1 $second $first
  must on $first "$rfs" namenode --export --dry-run
  must on $first "$rfs" namenode --export
  same "$(grep layoutVersion $first/name/current/VERSION)" "$layout" "the export writes the layout of Hadoop $version"
  start_active $first
  start_standby $second
}

layout=$(grep layoutVersion nn1/name/current/VERSION)
fill_apache
check
cut_over
verify "after the cutover"

change_randomly $((seed + 2000)) 100
state > before
replace_datanode
verify "after the replacement of a datanode"

state > before
roll_back
verify "after the rollback"

inspect /shell0 > before
save_images
eventually client haadmin -failover "$first" "$second"
eventually is_replicated
daemon stop datanode dn2
inspect /shell0 | diff before - >&2 || wrong "the other namenode shows something else"
ok "Apache writes an image, fails over, and serves from the datanode of rfs alone"
