#!/usr/bin/env bash
# providers.sh VERSION: the failover proxy providers of that version of Hadoop's client. Several rely on standbys to refuse
# a change. Each change must take effect once (docs/contributing/requests.md#hedged-calls).
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need java mvn
version=$1
use_java_for hadoop "$version"
client=$(hadoop_client "$version")
UP_OPTIONS="--namenodes 3 --no-flight"
# A pause of the standby or a busy machine must not cause an election.
start_cluster 1 rfs.raft.election-timeout=5000
read -ra standby <<< "$(describe "next(f\"{n['pid']} {n['id']} {n['rpc']} {n['http']}\" for n in d['namenodes'] if n['state'] != 'active')")"
leader=$(describe "next(n['rpc'] for n in d['namenodes'] if n['state'] == 'active')")
cleanup() { kill -CONT "${standby[0]}"; }
java -Xmx400m "${SMALL_JVM[@]}" -cp "$CONF:$client" \
  "$here/Providers.java" "${standby[@]:0:3}" "$leader" 2> "$work/java.log" | sed "s/^ok /ok Hadoop $version: /" ||
  wrong "Hadoop $version: $(tail -n 30 "$work/java.log")"
curl -s "http://${standby[3]}/fsck?ugi=$(id -un)&path=/" | grep 'is HEALTHY' > /dev/null || wrong "fsck at a standby"
ok "a standby answers fsck, because Hadoop 2 takes it for the active namenode"
