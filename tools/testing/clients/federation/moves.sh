#!/usr/bin/env bash
# moves.sh [whole]: Hadoop's clients use two nameservices while directories move. Then an operator adds a third one, cancels a
# move, and sees another one outlast the death of all leaders. With whole also refused starts, rfs doctor and a merge.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
whole=${1:-}
files=300
UP_OPTIONS="--nameservices 2 --namenodes 2+1 --no-flight" start_cluster 1 fs.trash.interval=60
hadoop "$here/Across.java" "$rfs" "webhdfs://${WEB#http://}" $files 2> "$work/java.log" || wrong "$(tail -n 20 "$work/java.log")"

# status EXPRESSION: the value of a Python expression, in which the status of the federation is d
status() { DESCRIPTION=$("$rfs" federation status --json) describe "$1"; }
is_true() { [ "$(status "$1")" = True ]; }
owners() { status "' '.join(f\"{o['nameservice']}:{o['percent']}\" for m in d['mountPoints'] if m['path'] == '$1' for o in m['owners'])"; }
entries() { "$rfs" fs -ls -R /many /data | digest; }
before=$(entries)

third=127.0.0.1:$(free_port)
third_command=(env -u HADOOP_CONF_DIR -u RFS_STORE "$rfs" namenode -D "dfs.namenode.name.dir=$work/ns3" -D "dfs.namenode.rpc-address=$third"
  -D dfs.namenode.http-address=127.0.0.1:0 -D dfs.namenode.safemode.extension=0 -D "rfs.federation.root=$(describe "d['namenodes'][0]['rpc']")")
secret=(-D "rfs.cluster.secret-file=$CLUSTER/cluster-secret")
start_third() { "${third_command[@]}" "${secret[@]}" -D dfs.nameservice.id=ns3 2> "$work/ns3.log" & third_pid=$!; }
kill_third() { kill -9 "$third_pid"; wait "$third_pid" 2> /dev/null || true; third_pid=; }
cleanup() { kill -9 ${third_pid:+"$third_pid"} ${moving:+"$moving"} 2> /dev/null; }
if [ -n "$whole" ]; then
  refused "a new group needs a name" "Set dfs.nameservice.id" "${third_command[@]}" "${secret[@]}"
  refused "and the secret" "secret of its root group" "${third_command[@]}" -D dfs.nameservice.id=ns3
  refused "an empty group does not replace another" "has or had a nameservice ns2" "${third_command[@]}" "${secret[@]}" -D dfs.nameservice.id=ns2
fi
start_third
wait_for grep -qs "namenode serves" "$work/ns3.log"
"$rfs" federation add "$third" > /dev/null
wait_for is_true "d['moves'][-1]['state'] == 'done'"
[[ $(owners /many) == *ns3:25 ]] || wrong "the owners of /many: $(owners /many)"
ok "a new nameservice gets a part of the spread directory"

kill_third
id=$("$rfs" federation move /data ns3 --no-wait --json | tr -dc 0-9)
[ -z "$whole" ] || refused "rfs doctor names a nameservice that is down" "directories of ns3 are unavailable" "$rfs" doctor
"$rfs" federation cancel "$id" > /dev/null
same "$(status "d['moves'][-1]['state']") $(owners /data)" "cancelled ns2:100" "a move that waits is cancelled"

# The move cannot end while ns3 is down.
"$rfs" federation move /many ns2 --json > "$work/moved" 2> "$work/waited" &
moving=$!
wait_for grep -qs 'is waiting' "$work/waited"
leaders=$(status "[n['leader'] for n in d['nameservices'][:2]]")
# shellcheck disable=SC2046 # a list of process ids
kill -9 $(describe "*(n['pid'] for n in d['namenodes'] if n['id'] in $leaders)")
start_third
wait $moving || wrong "the move: $(cat "$work/waited")"
moving=
same "$(owners /many) $(entries)" "ns2:100 $before" "a move outlasts the leaders of all groups, and the command waits for it"

[ -n "$whole" ] || exit 0
"$rfs" federation merge / > /dev/null
wait_for is_true "[n['fileCount'] for n in d['nameservices']] == [$files + 3, 0, 0]"
same "$(entries) $("$rfs" fs -cat /data/written | digest)" "$before $("$rfs" fs -cat /web | digest)" "after a merge the root group has all files"
