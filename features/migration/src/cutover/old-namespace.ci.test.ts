import assert from 'node:assert/strict';
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { TokenSigner } from '@rfs/namenode/clients';
import { CommandKind, type IssuedToken, openReadOnlyNamespace } from '@rfs/namenode/namespace';
import { NamespaceHarness } from '@rfs/namenode/namespace/harness.fixture';
import type { TokenProto } from '@rfs/protocol/messages';
import { ClusterSecret, callAsync, protocols } from '@rfs/protocol/rpc';
import {
  fetchRaftMembers,
  killHard,
  ProcessCluster,
  rpcClientOf,
  runRfsInProcess,
  STABLE_LEADER_ARGS,
  until,
} from '@rfs/testing/cluster';
import { writeImageFiles } from '../export/image-file.js';
import { StoppedNamenodeFixture } from './stopped-namenode.fixture.js';

const FILES = 2000;
const INODE_GAP = 1_000_003;
/** The test takes each of these past its power of two. */
const COUNTERS = {
  index: 2 ** 52 - 20,
  term: 1,
  inodeId: 2 ** 52 - 3 - FILES * (INODE_GAP + 1),
  blockId: 2 ** 48 - 1,
  stamp: 2 ** 52 - 1,
  snapshot: 2 ** 27 - 1,
  token: 2 ** 31 - 1,
};
const VERSION =
  'namespaceID=7 clusterID=CID-1 cTime=1 storageType=NAME_NODE blockpoolID=BP-1-127.0.0.1-1 layoutVersion=-67';
const DAY_MS = 86_400_000;

/** Writes the name directory of an old Apache namenode. Returns a token whose sequence number has wrapped. */
function writeOldNameDirectory(directory: string, renewer: string): TokenProto {
  const harness = NamespaceHarness.made().aged(COUNTERS);
  harness.timeMs = Date.now();
  for (let number = 0; number < FILES; number++) {
    const file = { path: `/old/${number}`, clientName: 'c', fileId: 0 };
    const options = { mode: 0o666, flags: 1, createParent: true, replication: 3, blockSizeBytes: 1 << 20 };
    harness.run('root', CommandKind.CREATE, { ...file, ...options });
    harness.run('root', CommandKind.COMPLETE, { ...file, minimal: [] });
    harness.machine.changeOffline(({ view }) => {
      view.state.lastInodeId += INODE_GAP;
    });
  }
  const request = { owner: 'alice', renewer, issuers: [], lifetimeMs: DAY_MS, intervalMs: DAY_MS, limit: 1 };
  const issued = harness.run('alice', CommandKind.ISSUE_TOKEN, request) as IssuedToken;
  const signer = new TokenSigner(new ClusterSecret(ClusterSecret.make()), { keyIntervalMs: DAY_MS }, harness);

  const current = join(directory, 'current');
  mkdirSync(current, { recursive: true });
  const name = `fsimage_000${COUNTERS.index}`;
  const file = openSync(join(current, name), 'w');
  const options = { txid: COUNTERS.index, layout: -67, scratchDirectory: directory, signer };
  const { md5 } = writeImageFiles([file], openReadOnlyNamespace(harness.store)!, options);
  closeSync(file);
  writeFileSync(join(current, `${name}.md5`), `${md5} *${name}\n`);
  writeFileSync(join(current, 'VERSION'), `${VERSION.replaceAll(' ', '\n')}\n`);
  writeFileSync(join(current, 'seen_txid'), `${COUNTERS.index}\n`);
  return signer.sign({ ...request, ...issued, realUser: '' }, 'HDFS_DELEGATION_TOKEN', '');
}

test('an old, sparse namespace is migrated, restarted, copied to two more namenodes, and survives a failover', async (t) => {
  let cluster: ProcessCluster | undefined;
  t.after(() => cluster?.stop());
  const site = new StoppedNamenodeFixture(t);
  const nameDirectory = site.path('cluster/namenode1/name');
  const token = writeOldNameDirectory(nameDirectory, userInfo().username);
  site.settings = { 'dfs.namenode.name.dir': nameDirectory };
  await site.adopt();
  const args = [
    '--dir',
    site.path('cluster'),

    '--datanodes',
    '3',
    '--no-flight',
    ...STABLE_LEADER_ARGS,
  ];
  const start = (namenodes: string) =>
    ProcessCluster.start(...args, '--namenodes', namenodes, '-D', 'dfs.namenode.delegation.token.always-use=true');
  cluster = await start('1');
  const { conf } = cluster.description;
  const rfs = async (line: string): Promise<string> => {
    const { code, out, err } = await runRfsInProcess(line.split(' '), { HADOOP_CONF_DIR: conf });
    assert.equal(code, 0, `rfs ${line}: ${out}${err}`);
    return out;
  };
  const source = import.meta.filename;
  for (const line of [
    'dfsadmin -safemode leave',
    'fs -mkdir -p /new/striped',
    'ec -enablePolicy -policy XOR-2-1-1024k',
    'ec -setPolicy -policy XOR-2-1-1024k -path /new/striped',
    `fs -put ${source} /new/striped/f`,
    `fs -appendToFile ${source} /old/7`,
    'dfsadmin -allowSnapshot /new',
    'fs -createSnapshot /new s',
    'fs -rm -skipTrash /new/striped/f',
  ])
    await rfs(line);
  await cluster.stop();

  cluster = await start('3');
  const { namenodes } = cluster.description;
  await until(
    'all members vote',
    async () => (await fetchRaftMembers(cluster!)).filter(({ votes }) => votes).length === 3,
  );
  killHard(namenodes.find(({ state }) => state === 'active')!.pid);
  await rfs(`fs -put ${source} /new/f`);
  const client = rpcClientOf(cluster, namenodes.find(({ state }) => state !== 'active')!.rpc);
  t.after(() => client.close());
  const status = await callAsync(client, protocols.client, 'getFileInfo', { src: '/new/f' });
  assert.ok(!isFailure(status) && Number(status.fs?.fileId) > 2 ** 52);
  const content = await rfs(`fs -cat /old/7 /new/.snapshot/s/striped/f /.reserved/.inodes/${status.fs?.fileId}`);
  assert.equal(content, readFileSync(source, 'utf8').repeat(3));
  const renewal = await callAsync(client, protocols.client, 'renewDelegationToken', { token });
  assert.ok(!isFailure(renewal), JSON.stringify(renewal));
  assert.match(await rfs('token list'), /-2147483648 +alice/);
  assert.match(await rfs('fsck /'), new RegExp(`Total files:\\s+${FILES + 1}\\b.*is HEALTHY`, 's'));
  await until('all members have found their states equal', async () => {
    const states = (await fetchRaftMembers(cluster!)).map(({ integrity }) => integrity);
    return states.filter((each) => each?.condition === 'healthy' && Number(each.comparedIndex) > 2 ** 52).length === 3;
  });
  for (const number of [1, 2, 3])
    assert.doesNotMatch(readFileSync(site.path(`cluster/logs/namenode${number}.log`), 'utf8'), /differs from|a bug/);
});
