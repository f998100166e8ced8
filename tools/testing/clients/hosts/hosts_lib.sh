# A cluster on the hosts of hosts.sh, configured as in docs/start/three-machines.md. Scripts source this file after lib.sh.
need ip nft ss unshare openssl
export HOSTS_DIR=$work/hosts
hosts() { bash "$clients/hosts/hosts.sh" "$@"; }
cleanup() { hosts down; }

# The hosts of each role. A script changes them before it calls `configure`. The namenode on nodeN is nnN.
namenodes=(node1 node2 node3)
journalnodes=()
datanodes=(node1 node2 node3)

commas() { local IFS=,; echo "$*"; }

# client ARGUMENT...: runs the command rfs on the host `client`
client() { hosts on client "$rfs" "$@"; }

# logged HOST JOB PATTERN: true if the output of that job matches
logged() { grep -sE "$3" "$HOSTS_DIR/$1/$2.log" > /dev/null; }

# has_ended HOST JOB: also true for a zombie, which has no executable
has_ended() { [ ! -e "/proc/$(< "$HOSTS_DIR/$1/$2.pid")/exe" ]; }

# nameservice_settings NAME RPC_PORT HTTP_PORT: one in each line. HTTPS has the next port.
nameservice_settings() {
  local host
  echo "dfs.nameservices=$1"
  echo "dfs.ha.namenodes.$1=$(commas "${namenodes[@]/node/nn}")"
  echo "dfs.client.failover.proxy.provider.$1=org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider"
  for host in "${namenodes[@]}"; do
    printf "dfs.namenode.%s-address.$1.${host/node/nn}=$host:%s\n" rpc "$2" http "$3" https $(($3 + 1))
  done
}

# configure [NAME=VALUE...]: writes the configuration that all hosts share, and the cluster secret
configure() {
  local members=("${namenodes[@]}" "${journalnodes[@]}")
  [ ${#journalnodes[@]} = 0 ] || set -- "rfs.raft.peers=$(commas "${members[@]/%/:8020}")" "$@"
  (umask 077; openssl rand -hex 32 > "$HOSTS_DIR/cluster-secret")
  hadoop_xml fs.defaultFS=hdfs://cluster "$@" > "$HOSTS_DIR/conf/core-site.xml"
  # shellcheck disable=SC2046 # a list of settings
  hadoop_xml $(nameservice_settings cluster 8020 9870) "rfs.cluster.secret-file=$HOSTS_DIR/cluster-secret" \
    'dfs.namenode.name.dir=${env.HOST_DIR}/name' 'dfs.datanode.data.dir=${env.HOST_DIR}/blocks' rfs.namenode.format.wait=0 \
    "$@" > "$HOSTS_DIR/conf/hdfs-site.xml"
}

# await_log HOST JOB PATTERN: waits until the output of a job matches, and fails if the job ends first
await_log() {
  matches() {
    ! has_ended "$1" "$2" || logged "$@" || wrong "$2 on $1 has ended: $(tail -n 5 "$HOSTS_DIR/$1/$2.log")"
    logged "$@"
  }
  wait_for matches "$@"
}

# start_namenodes JOB: starts a namenode on each of their hosts. The first one creates the file system, and leads.
start_namenodes() {
  local host
  hosts start "${namenodes[0]}" "$1" "$rfs" namenode --bootstrap
  await_log "${namenodes[0]}" "$1" 'namenode serves'
  for host in "${namenodes[@]:1}"; do hosts start "$host" "$1" "$rfs" namenode; done
}

all_vote() {
  [ "$(client haadmin -status --json 2> /dev/null | grep -o '"votes": *true' | wc -l)" = $((${#namenodes[@]} + ${#journalnodes[@]})) ]
}

has_reported() { [ "$(grep -c 'sent a full block report' "$HOSTS_DIR/$1/datanode.log")" -ge ${#namenodes[@]} ]; }

# start_daemons: starts all roles, and waits until the cluster is complete
start_daemons() {
  local host
  start_namenodes namenode
  for host in "${journalnodes[@]}"; do hosts start "$host" journalnode "$rfs" journalnode --id "${host/node/jn}" --rpc-address "$host:8020"; done
  for host in "${datanodes[@]}"; do hosts start "$host" datanode "$rfs" datanode; done
  for host in "${datanodes[@]}"; do await_log "$host" datanode 'sent a full block report'; wait_for has_reported "$host"; done
  wait_for all_vote
}

# start_gateway HOST: starts an S3 gateway there, and sets the variables of AWS to a key for the bucket `bucket`
start_gateway() {
  hosts start "$1" s3 "$rfs" s3 -D rfs.s3.workers=1
  client fs -mkdir -p /bucket
  # shellcheck disable=SC2046 # a list of variables
  export $(client s3 key create | grep -o 'AWS_[A-Z_]*=.*') AWS_REGION=us-east-1
  await_log "$1" s3 'is listening'
}

# leader: prints the host of the leading namenode, and fails if there is none
leader() { client haadmin -getAllServiceState 2> /dev/null | sed -n 's/:.* active *$//p' | grep -m 1 .; }

# no_daemon_has_failed: checks that all namenodes, datanodes and gateways still run, and that none has logged an error
no_daemon_has_failed() {
  local log
  for log in "$HOSTS_DIR"/*/{*node,s3}.log; do
    [ -e "$log" ] || continue
    ! has_ended "$(basename "${log%/*}")" "$(basename "$log" .log)" || wrong "$log: the daemon has ended: $(tail -n 3 "$log")"
    ! grep -m 3 '"level":"error"' "$log" >&2 || wrong "$log has errors"
  done
}
