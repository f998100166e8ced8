import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { DfsClient } from '@rfs/client/dfs';
import { dfsClientOf, killHard, ProcessCluster, runRfsInProcess, STABLE_LEADER_ARGS, until } from './cluster/index.js';

type Attributes = Readonly<Record<string, unknown>>;

/** By bean, the attributes that Ambari's and Cloudera's alerts and the usual dashboards read. */
const READ_FROM_BOTH = {
  OperatingSystem: 'SystemCpuLoad ProcessCpuLoad AvailableProcessors OpenFileDescriptorCount MaxFileDescriptorCount',
  Runtime: 'StartTime Uptime',
  Memory: 'HeapMemoryUsage NonHeapMemoryUsage',
  Scavenge: 'CollectionCount CollectionTime',
  JvmMetrics:
    'MemHeapUsedM MemHeapMaxM GcCount GcTimeMillis GcNumWarnThresholdExceeded GcTotalExtraSleepTime ThreadsBlocked',
};
const READ_FROM_NAMENODES = {
  ...READ_FROM_BOTH,
  NameNodeStatus: 'State LastHATransitionTime',
  NameNodeInfo: 'UpgradeFinalized NameDirStatuses JournalTransactionInfo LiveNodes DeadNodes CorruptFiles Safemode',
  FSNamesystem: `tag.HAState MissingBlocks CorruptBlocks UnderReplicatedBlocks PendingDeletionBlocks BlocksTotal FilesTotal
    LastCheckpointTime TransactionsSinceLastCheckpoint ExpiredHeartbeats NumTimedOutPendingReconstructions TotalLoad`,
  FSNamesystemState:
    'CapacityUsed CapacityRemaining NumLiveDataNodes NumDeadDataNodes NumStaleDataNodes VolumeFailuresTotal',
  NameNodeActivity: 'SyncsAvgTime StorageBlockReportAvgTime FilesCreated FilesDeleted',
  RpcActivity:
    'RpcQueueTimeAvgTime RpcProcessingTimeAvgTime CallQueueLength NumOpenConnections RpcAuthenticationFailures',
};
const READ_FROM_DATANODES = {
  ...READ_FROM_BOTH,
  FSDatasetState: 'Capacity Remaining DfsUsed NumFailedVolumes',
  DataNodeActivity: `BytesRead BytesWritten BlocksReplicated BlocksRemoved DatanodeNetworkErrors VolumeFailures HeartbeatsAvgTime
    ReadBlockOpAvgTime WriteBlockOpAvgTime FlushNanosAvgTime FsyncNanosAvgTime PacketAckRoundTripTimeNanosAvgTime`,
};

/** The attributes of a daemon, as "Bean/Attribute". A port or a host at the end of a bean's name is left out. */
async function jmx({ http }: { readonly http: string }): Promise<Attributes> {
  const { beans } = (await (await fetch(`http://${http}/jmx`)).json()) as { beans: (Attributes & { name: string })[] };
  const entries = beans.flatMap((bean) => {
    const name = bean.name.replace(/^.*=|-.*$|ForPort.*$/g, '');
    return Object.entries(bean).map(([attribute, value]) => [`${name}/${attribute}`, value]);
  });
  return Object.fromEntries(entries);
}

function absent(attributes: Attributes, wanted: Readonly<Record<string, string>>): string[] {
  return Object.entries(wanted)
    .flatMap(([bean, names]) => names.split(/\s+/).map((name) => `${bean}/${name}`))
    .filter((name) => !(name in attributes));
}

describe('what monitoring reads from /jmx', () => {
  let cluster: ProcessCluster;
  let client: DfsClient;
  before(async () => {
    const settings = [
      'dfs.heartbeat.interval=200ms',
      'dfs.namenode.heartbeat.recheck-interval=1000',
      'dfs.namenode.delegation.token.always-use=true',
    ];
    const sizes = ['--namenodes', '3', '--datanodes', '2', '--no-flight', '--no-restart', ...STABLE_LEADER_ARGS];
    cluster = await ProcessCluster.start(...sizes, ...settings.flatMap((setting) => ['-D', setting]));
    client = dfsClientOf(cluster);
  });
  after(async () => {
    client.close();
    await cluster.stop();
  });

  const rfs = async (...words: readonly string[]): Promise<string> => {
    const { code, out, err } = await runRfsInProcess(words, { HADOOP_CONF_DIR: cluster.description.conf });
    assert.equal(code, 0, err);
    return out;
  };
  /** Waits until a leader has checked all blocks. */
  const leader = async (): Promise<Attributes> => {
    let found: Attributes | undefined;
    await until('a leader', async () => {
      found = (await Promise.all(cluster.description.namenodes.map(jmx))).find(
        (each) => each['FSNamesystem/MissingBlocks'] !== -1,
      );
      return found !== undefined;
    });
    return found!;
  };

  test('the leader and the datanodes have all the JMX attributes that monitoring tools read', async () => {
    assert.deepEqual(absent(await leader(), READ_FROM_NAMENODES), []);
    assert.deepEqual(absent(await jmx(cluster.description.datanodes[0]!), READ_FROM_DATANODES), []);
  });

  test('a follower is a standby in every tool, and does not claim that no block is missing', async () => {
    const { namenodes, datanodes } = cluster.description;
    const follower = namenodes.find(({ state }) => state === 'standby') ?? assert.fail('rfs up names no standby');
    const attributes = await jmx(follower);
    const { members } = JSON.parse(await rfs('haadmin', '-status', '--json')) as { members: Attributes[] };
    const actors = JSON.parse((await jmx(datanodes[0]!))['DataNodeInfo/BPServiceActorInfo'] as string) as Attributes[];
    const states = [
      attributes['NameNodeStatus/State'],
      attributes['FSNamesystem/tag.HAState'],
      ((await (await fetch(`http://${follower.http}/health`)).json()) as Attributes).role,
      (await rfs('haadmin', '-getServiceState', follower.id)).trim(),
      members.find(({ name }) => name === follower.id)?.state,
      actors.find(({ NamenodeAddress }) => NamenodeAddress === follower.rpc)?.NamenodeHaState,
    ];
    assert.deepEqual(states, Array(6).fill('standby'));
    assert.deepEqual(absent(attributes, READ_FROM_NAMENODES), []);
    const ofLeader = 'Missing Corrupt UnderReplicated PendingReplication PendingDeletion Excess PostponedMisreplicated';
    for (const name of ofLeader.split(' ')) assert.equal(attributes[`FSNamesystem/${name}Blocks`], -1, name);
    assert.deepEqual(
      [attributes['NameNodeInfo/CorruptFiles'], attributes['NameNodeInfo/CorruptFilesCount']],
      [null, -1],
    );

    await rfs('haadmin', '-transfer', follower.id);
    const name = 'NameNodeStatus/LastHATransitionTime';
    assert.ok(((await jmx(follower))[name] as number) > (attributes[name] as number));
  });

  test('the datanodes count and time a write, a read and a deletion', async () => {
    const out = await client.create('/file');
    await out.write(Buffer.alloc(100_000));
    await out.hsync();
    await out.close();
    await rfs('fs', '-cat', '/file');
    await client.delete('/file', false);
    const counters = `WriteBlockOpNumOps ReadBlockOpNumOps FlushNanosNumOps FsyncNanosNumOps PacketAckRoundTripTimeNanosNumOps
      HeartbeatsNumOps BlockReportsNumOps IncrementalBlockReportsNumOps ReadsFromLocalClient WritesFromLocalClient BlocksRemoved`;
    for (const name of counters.split(/\s+/)) {
      await until(name, async () =>
        (await Promise.all(cluster.description.datanodes.map(jmx))).some(
          (each) => (each[`DataNodeActivity/${name}`] as number) > 0,
        ),
      );
    }
  });

  test('the leader counts tokens and expired heartbeats, and names the files that were lost', async () => {
    await rfs('token', 'create', '--out', `${cluster.description.conf}/token`);
    const out = await client.create('/lost');
    await out.write(Buffer.alloc(1));
    await out.close();
    const earlier = (await leader())['FSNamesystem/ExpiredHeartbeats'] as number;
    for (const { pid } of cluster.description.datanodes) killHard(pid);
    await until('a corrupt file', async () => (await leader())['NameNodeInfo/CorruptFilesCount'] === 1);
    const attributes = await leader();
    assert.match(JSON.parse(attributes['NameNodeInfo/CorruptFiles'] as string)[0], /^blk_\d+\t2\t\/lost$/);
    assert.equal(attributes['FSNamesystem/ExpiredHeartbeats'], earlier + 2);
    assert.equal(attributes['FSNamesystem/CurrentTokensCount'], 1);
  });
});
