#!/usr/bin/env bash
# node.sh rfs|apache simple|kerberos: the tests of the published client (client) on such a cluster.
TARGET=$1
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
export CLIENT_TESTS=environment
if [ "$2" = kerberos ]; then
  source "$clients/security/kerberized.sh"
  start_secure "$1" 1 hadoop.rpc.protection=privacy dfs.data.transfer.protection=privacy \
    dfs.encrypt.data.transfer.cipher.suites=AES/CTR/NoPadding dfs.heartbeat.interval=1
  export BOB_KEYTAB=$secure/bob.keytab
else
  start_cluster 1 dfs.heartbeat.interval=1
fi
run_tests "$1, $2" client/src/tests/client.ci
[ "$2" = kerberos ] || exit 0

# client OPTIONS: connects, writes and reads a file in the home directory, and prints its owner and its text
client() {
  (cd "$project" && node --input-type=module --eval "import { connect } from 'rfs-hdfs-client';
    const fs = await connect(undefined, $1);
    await fs.writeFile('note', 'hello');
    console.log((await fs.stat('note')).owner, await fs.readFile('note', 'utf8'));")
}
login alice
refused "another user than that of the ticket" 'EINVAL: the option user is bob' client "{ user: 'bob' }"
"$rfs" token create -o "$work/alice.token" > /dev/null
kdestroy
same "$(HADOOP_TOKEN_FILE_LOCATION=$work/alice.token client {})" "alice hello" "a delegation token is found"
refused "no ticket" 'EACCES: .*no valid Kerberos ticket' client {}
no_faults
