#!/usr/bin/env bash
# outages.sh name_server|dual_stack|ipv6|firewall|dead_peers|slow_follower: ordinary conditions of a network that a cluster
# with the default settings must survive, or that rfs doctor must name (docs/operate/networking.md). Needs root.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/hosts_lib.sh"
need curl java
# On a busy machine an election could replace the connections that are being tested.
STABLE_LEADER=rfs.raft.election-timeout=3s
DEAD_PEER_LIMIT_S=30

address_of() { awk -v name="$1" '$2 == name { print $1 }' "$HOSTS_DIR/zone"; }

# start_program JOB TEXT [SETTINGS]: runs a module on the host `client`, in which `fs` is a TypeScript client that knows
# only node1. SETTINGS are the members of its `config` object.
start_program() {
  (cd "$project" && hosts start client "$1" node --input-type=module --eval "import { connect } from 'rfs-hdfs-client';
    import { setTimeout as sleep } from 'node:timers/promises';
    const fs = await connect('hdfs://node1:8020', { config: { ${3:-} } }); $2")
}

# diagnosed PATTERN NAME: checks that rfs doctor prints such a line on the host `client`
diagnosed() {
  client doctor > "$work/doctor" || true
  grep -E "$1" "$work/doctor" > /dev/null || wrong "$2: $(cat "$work/doctor")"
  ok "rfs doctor names $2"
}

# Each lookup takes 5 s, because the first of two name servers does not respond.
name_server() {
  local host job
  datanodes=(node3)
  hosts up node1 node2 node3 client dns1 dns2
  for host in dns1 dns2; do hosts start $host dns node "$here/name_server.mjs" "$HOSTS_DIR/zone"; await_log $host dns listening; done
  for host in node1 node2 node3 client; do
    echo '127.0.0.1 localhost' > "$HOSTS_DIR/$host/hosts"
    printf 'nameserver %s\n' "$(address_of dns1)" "$(address_of dns2)" > "$HOSTS_DIR/$host/resolv.conf"
  done
  configure $STABLE_LEADER dfs.replication=1
  start_daemons
  hosts signal dns1 dns STOP
  for job in namenode datanode; do
    hosts signal node3 $job KILL
    wait_for has_ended node3 $job
    rm "$HOSTS_DIR/node3/$job.log"
    hosts start node3 $job "$rfs" $job
  done
  wait_for has_reported node3
  echo text | client fs -put - hdfs://node3:8020/file
  same "$(client fs -cat /file)" text "with a dead name server, a namenode and a datanode restart, and new clients connect"
  diagnosed 'A name server in /etc/resolv.conf is probably down' "the dead name server"

  # On a busy machine, the restart of node1 can take longer than the default retries, which end after 7 s.
  start_program reader "for (;;) { await sleep(1000); console.log(await fs.readFile('/file', 'utf8')); }" \
    "'ipc.client.connect.max.retries': 60"
  await_log client reader text
  hosts signal dns2 dns STOP
  hosts signal node1 namenode KILL
  wait_for has_ended node1 namenode
  : > "$HOSTS_DIR/client/reader.log"
  # Only a daemon that starts needs to resolve its own name.
  cat "$HOSTS_DIR/zone" >> "$HOSTS_DIR/node1/hosts"
  hosts start node1 namenode "$rfs" namenode
  await_log client reader text
  ok "without any name server, a client reconnects to the last known address"
}

# round_trips NAME CURL_OPTION...: writes and reads with the command rfs, and with WebHDFS at each of these options
round_trips() {
  local option url
  echo text | client fs -put - /file
  same "$(client fs -cat /file)" text "$1: the command rfs writes and reads"
  for option in "${@:2}"; do
    url="http://node2:9870/webhdfs/v1/web$option?user.name=root&op"
    hosts on client curl -fsSL "$option" --noproxy '*' -X PUT --data-binary web "$url=CREATE"
    same "$(hosts on client curl -fsSL "$option" --noproxy '*' "$url=OPEN")" web "$1: WebHDFS writes and reads with curl $option"
  done
}

# hadoop_round_trip NAME SCHEME [JAVA_OPTION]
hadoop_round_trip() {
  hosts on client java "${SMALL_JVM[@]}" "${@:3}" -cp "$(CONF=$HOSTS_DIR/conf jars)" org.apache.hadoop.fs.FsShell -cp "$2://cluster"/{file,copy}
  same "$(client fs -cat /copy)" text "$1: Hadoop's client reads and writes with $2://"
}

dual_stack() {
  HOSTS_FAMILY=dual hosts up node1 node2 node3 client
  configure
  start_daemons
  round_trips "IPv4 and IPv6" --ipv4 --ipv6
  hadoop_round_trip "IPv4 and IPv6" hdfs -Djava.net.preferIPv4Stack=true
  hosts drop client node2 ether type ip6
  diagnosed 'The daemon does not respond at \[2001:db8::2\]:8020' "the address at which a namenode cannot be reached"
  hosts heal
  hosts drop client node1,node2,node3 ether type ip
  client fs -mkdir /over-ipv6
  ok "a client whose IPv4 packets are lost reaches the namenodes over IPv6"
  hosts drop node2 node1 ether type ip tcp dport 8020
  await_log node2 datanode 'node1:8020: could not connect'
  hosts heal
  has_reconnected() { hosts on node2 ss -Htn state established dst 10.77.0.1:8020 | grep . > /dev/null; }
  wait_for has_reconnected
  same "$(client dfsadmin -fs hdfs://node1:8020 -report | grep -c '^Name: 10\.77\.')" 3 "a datanode keeps its IPv4 address through such a loss"
}

ipv6() {
  HOSTS_FAMILY=ipv6 hosts up node1 node2 node3 client
  configure
  start_daemons
  round_trips "only IPv6" --ipv6
  # With hdfs://, Hadoop's client cannot parse the IPv6 address of its own connection to a datanode.
  hadoop_round_trip "only IPv6" webhdfs
}

firewall() {
  datanodes=(node1)
  hosts up node1 node2 node3 client
  hosts firewall node1 8
  configure $STABLE_LEADER dfs.replication=1
  start_daemons
  client fs -mkdir hdfs://node2:8020/evening
  start_program idle "const file = await fs.open('/file', 'w'); await file.write('a'); await file.hflush();
    await sleep(20_000);
    await file.write('b'); await file.close(); console.log('got', await fs.readFile('/file', 'utf8'));"
  WAIT_S=40 await_log client idle 'got ab'
  ok "a client and its pipeline survive 20 s of silence behind a firewall that forgets connections after 8 s"
  hosts on client timeout 20 "$rfs" fs -mkdir hdfs://node2:8020/morning
  same "$(leader)" node1 "a follower still forwards changes to the leader behind that firewall"
  hosts drop client node1 tcp dport 9866
  diagnosed '^ERROR +A block could not be written and read on the datanode 10.77.0.1:9866' "a closed data port"
  hosts heal
  hosts cut node2 node1,node3 tcp dport 8021
  diagnosed '^ERROR +A write through the namenode at node2:8020 failed' "a follower that cannot reach the leader"
}

slow_follower() {
  local calls=40 began
  datanodes=(node3)
  hosts up node1 node2 node3 client
  configure $STABLE_LEADER dfs.replication=1
  start_daemons
  client haadmin -transfer nn2 > /dev/null
  hosts delay 300 node1
  began=$SECONDS
  # shellcheck disable=SC2046 # a list of paths
  hosts on client java "${SMALL_JVM[@]}" -cp "$(CONF=$HOSTS_DIR/conf jars)" org.apache.hadoop.fs.FsShell \
    -D dfs.client.failover.random.order=false -stat $(yes / | head -n $calls) > "$work/stat"
  same "$(wc -l < "$work/stat")" $calls "Hadoop's client has made $calls calls without an error, in $((SECONDS - began)) s"
  hosts on node1 curl -s --noproxy '*' http://node1:9870/metrics > "$work/metrics"
  same "$(awk '$1 == "rfs_clients_redirected_total" { print $2 }' "$work/metrics")" 1 "the slow follower has redirected it"
  [ "$(awk '$1 == "rfs_reads_served_total" { print $2 }' "$work/metrics")" -lt $((calls / 2)) ] || wrong "the client has stayed"
  start_program only "for (let call = 0; call < 15; call++) await fs.stat('/'); console.log('served');"
  await_log client only served
  ok "a client that knows only the slow follower is served"
  diagnosed '^advice +A write through the namenode at node1:8020 took' "the slow namenode"
}

# connections_to HOST: the established connections between node1 and that host, each as its port on node1
connections_to() { hosts on node1 ss -Htn state established dst "$(address_of "$1")" | awk '{ sub(/.*:/, "", $3); print $3 }'; }
has_connections() { local port; for port in "${@:2}"; do connections_to "$1" | grep -x "$port" > /dev/null || return 1; done; }
has_no_connections() { [ -z "$(connections_to "$1")" ]; }
open_files() { hosts on node1 "$rfs" dfsadmin -listOpenFiles | grep -o '/.*' | sed 's/staging-.*/staging/' | sort | xargs; }
are_open() { [ "$(open_files)" = "$1" ]; }

dead_peers() {
  local web=http://node1:9870/webhdfs/v1 curl=(curl -sS --noproxy '*') began host
  datanodes=(node1)
  hosts up node1 node2 node3 client paused
  configure $STABLE_LEADER dfs.replication=1
  start_daemons
  start_gateway node1
  random_bytes 64 | tee "$work/large" | client fs -put - /large
  # An idle pipeline, uploads, and a download that has unacknowledged data.
  start_program writer "const file = await fs.open('/own', 'w'); await file.write('a'); await file.hflush(); await sleep(1e6);"
  hosts start client upload "${curl[@]}" --limit-rate 300k -LT "$work/large" "$web/upload?op=CREATE&user.name=root"
  hosts start client put "${curl[@]}" --limit-rate 300k -T "$work/large" --aws-sigv4 aws:amz:us-east-1:s3 \
    -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" http://node1:9878/bucket/put
  hosts start client download "${curl[@]}" --limit-rate 300k -Lo /dev/null "$web/large?op=OPEN&user.name=root"
  hosts start paused download "${curl[@]}" --limit-rate 4m -Lo "$work/copy" "$web/large?op=OPEN&user.name=root"
  wait_for test -s "$work/copy"
  hosts signal paused download STOP
  wait_for has_connections client 8020 9866 9864 9878
  wait_for are_open '/.rfs-mount-staging /bucket/.s3-staging /own'
  wait_for has_connections node3 8021

  hosts vanish client
  hosts vanish node3
  began=$SECONDS
  for host in client node3; do
    WAIT_S=$((began + DEAD_PEER_LIMIT_S - SECONDS)) wait_for has_no_connections $host
  done
  ok "all connections of two vanished hosts are closed after $((SECONDS - began)) s"
  WAIT_S=10 wait_for are_open /own
  ok "the daemons have released the files of their uploads, and a client's own lease remains"
  await_log node1 namenode '"cause":"node3:8021: [^"]+","msg":"a member of the group cannot be reached'
  await_log node1 datanode '"level":"warn".*node3:8020.*(not connect|not responded|no response|EHOSTUNREACH)'
  ok "a namenode and a datanode log which daemon they cannot reach, and why"
  hosts signal paused download CONT
  wait_for has_ended paused download
  same "$(digest < "$work/copy")" "$(digest < "$work/large")" "a reader that was paused for all that time gets its whole file"
}

"$1"
no_daemon_has_failed
