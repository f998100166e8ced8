import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serveJmx } from '@rfs/base/jmx';
import { Metrics, ProcessMonitor } from '@rfs/base/metrics';
import { VirtualClock } from '@rfs/base/system';
import type { BlockPoolService, NamenodeActor } from '../namenodes/index.js';
import { declareLatencyHistograms } from '../node/metrics/latencies.js';
import { datanodeBeans, type JmxBeanSource } from './beans.js';

const VOLUME = {
  capacityBytes: 1000,
  usedBytes: 100,
  availableBytes: 700,
  claimedBytes: 0,
  storageType: 'DISK',
  savings: { compressionBytes: 20, sharingBytes: 30 },
};

/** A datanode with one good and two failed directories, and two namenodes. */
const SOURCE: JmxBeanSource = {
  uuid: 'u-1',
  namenodes: {
    poolId: 'BP-1',
    store: {
      finalizedCount: 4,
      volumes: [
        { ...VOLUME, directory: '/d1', failure: null },
        { ...VOLUME, directory: '/d2', failure: new Error('gone'), failedAtMs: 9 },
      ],
    },
    namenodes: [
      { name: 'nn1:8020', contact: { namenode: 'nn1:8020', connected: true, heartbeatMs: 2500, reportMs: 61_000 } },
      {
        name: 'nn2:8020',
        contact: { namenode: 'nn2:8020', connected: false, heartbeatMs: undefined, reportMs: undefined },
      },
    ],
    isActive: ({ name }: NamenodeActor) => name === 'nn1:8020',
    registration: () => ({ storageInfo: { clusterID: 'CID-1' } }),
  } as unknown as BlockPoolService,
  failedDirectories: () => [{ directory: '/d3', failedAtMs: 5 }],
  counters: { active: 1, copies: 0, reconstructionXmits: 0 } as JmxBeanSource['counters'],
  cache: {
    capacityBytes: 0,
    usedBytes: 0,
    blocks: new Set(),
    counters: { cached: 0, uncached: 0, failedToCache: 0, failedToUncache: 0 },
  },
  scans: () => undefined,
  reconstructions: () => undefined,
  latencies: declareLatencyHistograms(new Metrics()),
  process: new ProcessMonitor(new VirtualClock()),
  monotonicMs: () => 0,
  version: '3.4.1',
  isSecure: false,
  hostName: 'dn',
  rpcPort: 1,
  httpPort: 2,
  dataPort: 3,
  startedMs: 4,
  nowMs: () => 10,
};

const read = async (name: string) =>
  JSON.parse(await serveJmx(datanodeBeans(SOURCE), undefined, { qry: `Hadoop:service=DataNode,name=${name}` }))
    .beans[0];

test('beans count directories that could not be opened among the failed ones', async () => {
  for (const name of ['FSDatasetState', 'FSDatasetState-u-1']) {
    const { NumFailedVolumes, EstimatedCapacityLostTotal, LastVolumeFailureDate, Capacity } = await read(name);
    assert.deepEqual(
      [NumFailedVolumes, EstimatedCapacityLostTotal, LastVolumeFailureDate, Capacity],
      [2, 1000, 9, 1000],
    );
  }
  assert.deepEqual((await read('FSDatasetState-u-1')).FailedStorageLocations, ['/d2', '/d3']);
});

test('JMX beans report the space that compression and deduplication save on healthy volumes', async () => {
  const { RfsCompressionSavedBytes, RfsSharingSavedBytes } = await read('FSDatasetState');
  assert.deepEqual([RfsCompressionSavedBytes, RfsSharingSavedBytes], [20, 30]);
});

test('DataNodeInfo reports the state of the connection to each namenode', async () => {
  const info = await read('DataNodeInfo');
  assert.deepEqual(JSON.parse(info.NamenodeAddresses), { nn1: 'BP-1', nn2: 'BP-1' });
  const [first, second] = JSON.parse(info.BPServiceActorInfo);
  assert.deepEqual(first, {
    NamenodeAddress: 'nn1:8020',
    NamenodeHaState: 'active',
    BlockPoolID: 'BP-1',
    ActorState: 'RUNNING',
    LastHeartbeat: '2',
    LastBlockReport: '61',
  });
  assert.equal(second.ActorState, 'CONNECTING');
});
