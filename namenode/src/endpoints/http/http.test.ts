import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { silentLogger } from '@rfs/base/log';
import { Metrics } from '@rfs/base/metrics';
import { HttpAuthenticator, type HttpPlugin } from '@rfs/protocol/http';
import { slowPeersReport } from './datanode-tables.js';
import { type NamenodeStatusSnapshot, openNamenodeHttpPort } from './index.js';
import { TEST_DATANODE_STATUS, TEST_NAMENODE_STATUS } from './namenode-status.fixture.js';

async function open(
  t: TestContext,
  changes: Partial<NamenodeStatusSnapshot> = {},
  plugins: readonly HttpPlugin[] = [],
) {
  const metrics = new Metrics();
  metrics.measure('rfs_one', 'One', () => 1);
  const view = { snapshot: () => ({ ...TEST_NAMENODE_STATUS, ...changes }) };
  const endpoint = await openNamenodeHttpPort({
    http: { host: '127.0.0.1', port: 0 },
    authenticator: new HttpAuthenticator({ staticUser: 'dr.who' }),
    view,
    metrics,
    logger: silentLogger,
    plugins,
  });
  t.after(() => endpoint.close());
  return async (path: string): Promise<{ response: Response; text: string }> => {
    const response = await fetch(`http://127.0.0.1:${endpoint.port}${path}`);
    return { response, text: await response.text() };
  };
}

const bean = (name: string): string => `/jmx?qry=Hadoop:service=NameNode,name=${name}`;

test('FSNamesystemState has the lines of the response of Apache, except those about features that rfs lacks', async (t) => {
  const request = await open(t);
  const { response, text } = await request(bean('FSNamesystemState'));
  assert.equal(response.status, 200);
  assert.equal(response.headers.get('content-type'), 'application/json; charset=utf8');
  assert.equal(response.headers.get('access-control-allow-origin'), null);
  const expected = `{
  "beans" : [ {
    "name" : "Hadoop:service=NameNode,name=FSNamesystemState",
    "modelerType" : "org.apache.hadoop.hdfs.server.namenode.FSNamesystem",
    "CapacityTotal" : 270553174016,
    "CapacityUsed" : 24576,
    "CapacityRemaining" : 80209022976,
    "TotalLoad" : 0,
    "SnapshotStats" : "{\\"SnapshottableDirectories\\":0,\\"Snapshots\\":0}",
    "NumEncryptionZones" : 0,
    "CurrentTokensCount" : 0,
    "BlocksTotal" : 0,
    "MaxObjects" : 0,
    "FilesTotal" : 1,
    "PendingReplicationBlocks" : 0,
    "PendingReconstructionBlocks" : 0,
    "UnderReplicatedBlocks" : 0,
    "LowRedundancyBlocks" : 0,
    "ScheduledReplicationBlocks" : 0,
    "PendingDeletionBlocks" : 0,
    "BlockDeletionStartTime" : 1795263601297,
    "FSState" : "Operational",
    "NumLiveDataNodes" : 1,
    "NumDeadDataNodes" : 0,
    "NumDecomLiveDataNodes" : 0,
    "NumDecomDeadDataNodes" : 0,
    "NumInServiceLiveDataNodes" : 1,
    "VolumeFailuresTotal" : 0,
    "EstimatedCapacityLostTotal" : 0,
    "NumDecommissioningDataNodes" : 0,
    "NumStaleDataNodes" : 0,
    "NumStaleStorages" : 0,
    "NumInMaintenanceLiveDataNodes" : 0,
    "NumInMaintenanceDeadDataNodes" : 0,
    "NumEnteringMaintenanceDataNodes" : 0
  } ]
}`;
  assert.equal(text, expected);
});

test('NameNodeStatus has the report of slow datanodes that Apache prints', () => {
  const times = { averageMs: 75, medianMs: 0.5, madMs: 0, limitMs: 5 };
  const slow = { ...TEST_DATANODE_STATUS, slowReports: [{ reporter: '127.0.0.1:9867', ...times }] };
  assert.equal(
    slowPeersReport([TEST_DATANODE_STATUS, slow]),
    '[{"SlowNode":"127.0.0.1:48455","SlowPeerLatencyWithReportingNodes":[{"ReportingNode":"127.0.0.1:9867",' +
      '"ReportedLatency":75.0,"MedianLatency":0.5,"MadLatency":0.0,"UpperLimitLatency":5.0}]}]',
  );
});

test('NameNodeStatus and NameNodeInfo equal the responses of Apache for the same cluster', async (t) => {
  const request = await open(t);
  const status = (await request(bean('NameNodeStatus'))).text;
  for (const line of ['"State" : "active"', '"HostAndPort" : "localhost:58713"', '"SlowPeersReport" : "[]"']) {
    assert.ok(status.includes(`    ${line}`), line);
  }
  const info = (await request(bean('NameNodeInfo'))).text;
  const live =
    '"{\\"localhost:33187\\":{\\"infoAddr\\":\\"127.0.0.1:48455\\",\\"infoSecureAddr\\":\\"127.0.0.1:0\\",' +
    '\\"xferaddr\\":\\"127.0.0.1:33187\\",\\"location\\":\\"/default-rack\\",\\"lastContact\\":1,\\"usedSpace\\":24576,' +
    '\\"adminState\\":\\"In Service\\",\\"nonDfsUsedSpace\\":17584246784,\\"capacity\\":270553174016,\\"numBlocks\\":0,' +
    '\\"version\\":\\"3.4.1\\",\\"used\\":24576,\\"remaining\\":80209022976,\\"blockScheduled\\":0,' +
    '\\"blockPoolUsed\\":24576,\\"blockPoolUsedPercent\\":9.083612E-6,\\"volfails\\":0,\\"lastBlockReport\\":1,' +
    '\\"blockPoolUsedPercentStdDev\\":0.0}}"';
  for (const line of [
    `"LiveNodes" : ${live}`,
    '"DeadNodes" : "{}"',
    '"PercentUsed" : 9.083612E-6',
    '"PercentRemaining" : 29.646305',
    '"Safemode" : ""',
    '"NameDirStatuses" : "{\\"active\\":{\\"/data/name\\":\\"IMAGE_AND_EDITS\\"},\\"failed\\":{}}"',
    '"NodeUsage" : "{\\"nodeUsage\\":{\\"min\\":\\"0.00%\\",\\"median\\":\\"0.00%\\",\\"max\\":\\"0.00%\\",\\"stdDev\\":\\"0.00%\\"}}"',
    '"DistinctVersions" : [ {\n      "key" : "3.4.1",\n      "value" : 1\n    } ]',
  ]) {
    assert.ok(info.includes(`    ${line}`), line);
  }
  const system = (await request(bean('FSNamesystem'))).text;
  for (const line of ['"tag.HAState" : "active"', '"CapacityTotalGB" : 252.0', '"CapacityRemainingGB" : 75.0']) {
    assert.ok(system.includes(`    ${line}`), line);
  }
});

test('safe mode and datanodes out of service are shown', async (t) => {
  const request = await open(t, {
    safeMode: 'It was turned on manually.',
    datanodes: [
      TEST_DATANODE_STATUS,
      {
        ...TEST_DATANODE_STATUS,
        hostName: 'two',
        adminState: 'DECOMMISSION_INPROGRESS',
        stale: true,
        usedBytes: 135276587008,
        leaving: { blocks: 7, openBlocks: 2, outOfServiceOnlyBlocks: 3, forMs: 4500 },
      },
      { ...TEST_DATANODE_STATUS, hostName: '<b>three', alive: false, adminState: 'DECOMMISSIONED' },
    ],
  });
  const get = async (path: string): Promise<Record<string, unknown>> => {
    const { text } = await request(path);
    return (JSON.parse(text) as { beans: Record<string, unknown>[] }).beans[0] as Record<string, unknown>;
  };
  const state = await get(bean('FSNamesystemState'));
  assert.equal(state.FSState, 'safeMode');
  assert.equal(state.NumDecomDeadDataNodes, 1);
  assert.equal(state.NumDecommissioningDataNodes, 1);
  assert.equal(state.NumStaleDataNodes, 1);
  const info = await get(bean('NameNodeInfo'));
  assert.equal(info.Safemode, 'Safe mode is ON. It was turned on manually.');
  assert.deepEqual(JSON.parse(info.DeadNodes as string), {
    '<b>three:33187': {
      lastContact: 1,
      decommissioned: true,
      adminState: 'Decommissioned',
      xferaddr: '127.0.0.1:33187',
      location: '/default-rack',
    },
  });
  assert.deepEqual(JSON.parse(info.DecomNodes as string), {
    'two:33187': {
      xferaddr: '127.0.0.1:33187',
      location: '/default-rack',
      underReplicatedBlocks: 7,
      decommissionOnlyReplicas: 3,
      underReplicateInOpenFiles: 2,
      decommissionDuration: 4500,
    },
  });
  const page = (await request('/')).text;
  assert.match(page, /Safe mode is ON\. It was turned on manually\./);
  assert.match(page, /stale, Decommission In Progress/);
  assert.match(page, /&#60;b&#62;three:33187/);
  assert.ok(!page.includes('<b>'));
});

test('metrics, health and the active role are served, and other paths are not found', async (t) => {
  const request = await open(t);
  const metrics = await request('/metrics');
  assert.match(metrics.response.headers.get('content-type') ?? '', /^text\/plain; version=0\.0\.4/);
  assert.match(metrics.text, /^rfs_one 1$/m);
  const health = await request('/health');
  assert.equal(health.response.status, 200);
  assert.deepEqual(JSON.parse(health.text), {
    ready: true,
    role: 'active',
    votes: true,
    safeMode: false,
    appliedIndex: 17,
  });
  assert.equal((await request('/isActive')).text, 'I am Active!');
  assert.equal((await request('/nothing')).response.status, 404);
  assert.equal((await request('/jmx?get=%zz')).response.status, 200);

  const getFromFaulty = await open(t, { fault: 'The disk of the journal has not responded for 12 s' });
  const reply = await getFromFaulty('/health');
  assert.equal(reply.response.status, 503);
  assert.equal(JSON.parse(reply.text).fault, 'The disk of the journal has not responded for 12 s');

  const standby = await open(t, { role: 'standby', filesystem: undefined });
  assert.equal((await standby('/health')).response.status, 503);
  assert.equal((await standby('/isActive')).response.status, 405);
  assert.match((await standby('/')).text, /not created yet/);
});

test('a plugin adds routes with long paths, and its failures do not affect other paths', async (t) => {
  const plugin: HttpPlugin = (scope) => {
    scope.get<{ Params: { '*': string } }>('/webhdfs/v1/*', (request) => ({ length: request.params['*'].length }));
    scope.get('/fsck', () => {
      throw new Error('secret');
    });
  };
  const send = await open(t, {}, [plugin]);
  assert.equal((await send(`/webhdfs/v1/${'a'.repeat(24_000)}`)).text, '{"length":24000}');
  const broken = await send('/fsck');
  assert.equal(broken.response.status, 500);
  assert.equal(broken.text, 'Internal error\n');
});

test('beans show snapshots, and the calls of the RPC port', async (t) => {
  const client = 'org.apache.hadoop.hdfs.protocol.ClientProtocol';
  const methods = [
    { protocol: client, name: 'create', calls: 3, failures: 1, averageMs: 0.5 },
    { protocol: client, name: 'rename2', calls: 1, failures: 0, averageMs: 0.5 },
    { protocol: client, name: 'rename', calls: 2, failures: 0, averageMs: 0.5 },
    { protocol: 'rfs.GroupProtocol', name: 'join', calls: 1, failures: 0, averageMs: 2 },
  ];
  const rpc = { ...TEST_NAMENODE_STATUS.rpc, port: 8020, calls: 7, averageMs: 0.25, connections: 2, methods };
  const request = await open(t, { snapshottableDirectories: 1, snapshots: 2, rpc });
  const read = async (name: string) => JSON.parse((await request(bean(name))).text).beans[0];
  const { SnapshottableDirectories, Snapshots } = await read('FSNamesystem');
  assert.deepEqual([SnapshottableDirectories, Snapshots], [1, 2]);
  assert.equal((await read('NameNodeInfo')).NumberOfSnapshottableDirs, 1);
  const { RpcProcessingTimeNumOps, RpcProcessingTimeAvgTime, NumOpenConnections } =
    await read('RpcActivityForPort8020');
  assert.deepEqual([RpcProcessingTimeNumOps, RpcProcessingTimeAvgTime, NumOpenConnections], [7, 0.25, 2]);
  const { CreateFileOps, FilesRenamed, TotalFileOps, SyncsNumOps } = await read('NameNodeActivity');
  assert.deepEqual([CreateFileOps, FilesRenamed, TotalFileOps, SyncsNumOps], [2, 3, 5, 3]);
  const detailed = await read('RpcDetailedActivityForPort8020');
  assert.deepEqual([detailed.Rename2NumOps, detailed.CreateAvgTime, detailed.JoinNumOps], [1, 0.5, undefined]);
  assert.match((await request('/jmx')).text, /"name" : "java.lang:type=Runtime"/);
});

test('the namespace on disk counts as the last checkpoint', async (t) => {
  const request = await open(t);
  const read = async (name: string) => JSON.parse((await request(bean(name))).text).beans[0];
  const { TransactionsSinceLastCheckpoint, LastCheckpointTime } = await read('FSNamesystem');
  assert.deepEqual([TransactionsSinceLastCheckpoint, LastCheckpointTime], [5, 1795263639000]);
  assert.deepEqual(JSON.parse((await read('NameNodeInfo')).JournalTransactionInfo), {
    LastAppliedOrWrittenTxId: '17',
    MostRecentCheckpointTxId: '12',
  });
});
