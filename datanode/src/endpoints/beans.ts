import { requireAddress } from '@rfs/base/address';
import { type Bean, compactJson, createProcessJmxBeans, type JmxObject, makeBean } from '@rfs/base/jmx';
import type { ProcessMonitor } from '@rfs/base/metrics';
import type { ReplicaCache } from '../cache/index.js';
import { type BlockPoolService, summarizeVolumeFailures, type UnopenedDirectoryFailure } from '../namenodes/index.js';
import type { Volume } from '../store/index.js';
import { type ActivityBeanSource, createActivityBeanReader } from './activity-bean.js';

const MS_PER_SECOND = 1000;

/** The data that the beans show. */
export interface JmxBeanSource extends ActivityBeanSource {
  readonly uuid: string;
  readonly namenodes: BlockPoolService;
  readonly failedDirectories: () => readonly UnopenedDirectoryFailure[];
  readonly cache: Pick<ReplicaCache, 'capacityBytes' | 'usedBytes' | 'blocks' | 'counters'>;
  readonly process: ProcessMonitor;
  readonly version: string;
  readonly isSecure: boolean;
  readonly hostName: string;
  readonly rpcPort: number;
  readonly httpPort: number;
  readonly dataPort: number;
  /** Wall clock, ms since the epoch. */
  readonly startedMs: number;
  readonly nowMs: () => number;
}

/** The datanode's beans that tools read. They have Apache's names (DataNodeInfo, FSDatasetState, DataNodeActivity). */
export function datanodeBeans(source: JmxBeanSource): readonly Bean<void>[] {
  const { hostName } = source;
  const readActivity = createActivityBeanReader(source);
  const activity = `DataNodeActivity-${hostName}-${source.dataPort}`;
  return [
    bean('DataNodeInfo', 'org.apache.hadoop.hdfs.server.datanode.DataNode', () => dataNodeInfo(source)),
    bean('FSDatasetState', 'FSDatasetState', () => {
      const { locations, ...numbers } = datasetState(source);
      return { 'tag.Context': 'FSDatasetState', 'tag.StorageInfo': locations, 'tag.Hostname': hostName, ...numbers };
    }),
    bean(`FSDatasetState-${source.uuid}`, 'org.apache.hadoop.hdfs.server.datanode.fsdataset.impl.FsDatasetImpl', () => {
      const { locations, ...numbers } = datasetState(source);
      return {
        ...numbers,
        FailedStorageLocations: failures(source)?.failedStorageLocations ?? [],
        StorageInfo: locations,
      };
    }),
    bean(activity, activity, () => ({
      'tag.SessionId': null,
      'tag.Context': 'dfs',
      'tag.Hostname': hostName,
      ...readActivity(),
      BlocksCached: source.cache.counters.cached,
      BlocksUncached: source.cache.counters.uncached,
      VolumeFailures: failures(source)?.failedStorageLocations.length ?? 0,
    })),
    ...createProcessJmxBeans({ service: 'DataNode', hostName, nowMs: source.nowMs, activity: source.process }),
  ];
}

function bean(name: string, modelerType: string, attributes: () => JmxObject): Bean<void> {
  return makeBean(`Hadoop:service=DataNode,name=${name}`, modelerType, attributes);
}

function dataNodeInfo(source: JmxBeanSource): JmxObject {
  const { namenodes, version } = source;
  const { poolId } = namenodes;
  const hosts = namenodes.namenodes.map(({ name }) => [requireAddress(name).host, poolId] as const);
  return {
    Version: version,
    XceiverCount: source.counters.active,
    XmitsInProgress: source.counters.copies + source.counters.reconstructionXmits,
    SoftwareVersion: version,
    RpcPort: String(source.rpcPort),
    DataPort: String(source.dataPort),
    HttpPort: String(source.httpPort),
    DNStartedTimeInMillis: source.startedMs,
    NamenodeAddresses: compactJson(Object.fromEntries(hosts)),
    DatanodeHostname: source.hostName,
    BPServiceActorInfo: compactJson(namenodeContacts(namenodes)),
    VolumeInfo: compactJson(Object.fromEntries(volumes(source).map(volumeInfo))),
    ClusterId: namenodes.registration()?.storageInfo.clusterID ?? '',
    SecurityEnabled: source.isSecure,
  };
}

/** BPServiceActor.getActorInfoMap. All values are strings, and times are in seconds. */
function namenodeContacts(pool: BlockPoolService): readonly JmxObject[] {
  const seconds = (ms = 0): string => String(Math.trunc(ms / MS_PER_SECOND));
  const actors = pool.namenodes.filter(({ isSpare }) => !isSpare);
  return actors.map((actor) => {
    const { namenode, connected, heartbeatMs, reportMs } = actor.contact;
    return {
      NamenodeAddress: namenode,
      NamenodeHaState: pool.isActive(actor) ? 'active' : connected ? 'standby' : 'Unknown',
      BlockPoolID: pool.poolId,
      ActorState: connected ? 'RUNNING' : 'CONNECTING',
      LastHeartbeat: seconds(heartbeatMs),
      LastBlockReport: seconds(reportMs),
    };
  });
}

/** The attributes that the two FSDatasetState beans have in common. */
function datasetState(source: JmxBeanSource) {
  const failed = failures(source);
  const working = volumes(source);
  const total = (of: (volume: Volume) => number): number => working.reduce((sum, volume) => sum + of(volume), 0);
  return {
    locations: `FSDataset{dirpath='[${working.map(({ directory }) => directory).join(', ')}]'}`,
    Capacity: total((volume) => volume.capacityBytes),
    DfsUsed: total((volume) => volume.usedBytes),
    Remaining: total((volume) => volume.availableBytes),
    RfsCompressionSavedBytes: total((volume) => volume.savings.compressionBytes),
    RfsSharingSavedBytes: total((volume) => volume.savings.sharingBytes),
    NumFailedVolumes: failed?.failedStorageLocations.length ?? 0,
    LastVolumeFailureDate: failed?.lastVolumeFailureDate ?? 0,
    EstimatedCapacityLostTotal: failed?.estimatedCapacityLostTotal ?? 0,
    CacheUsed: source.cache.usedBytes,
    CacheCapacity: source.cache.capacityBytes,
    NumBlocksCached: source.cache.blocks.size,
    NumBlocksFailedToCache: source.cache.counters.failedToCache,
    NumBlocksFailedToUncache: source.cache.counters.failedToUncache,
    NumBlocks: source.namenodes.store?.finalizedCount ?? 0,
  };
}

function failures({ namenodes, failedDirectories: lostDirectories }: JmxBeanSource) {
  return summarizeVolumeFailures(namenodes.store?.volumes ?? [], lostDirectories());
}

function volumes({ namenodes }: JmxBeanSource): readonly Volume[] {
  return namenodes.store?.volumes.filter((volume) => volume.failure === null) ?? [];
}

function volumeInfo(volume: Volume): [string, JmxObject] {
  const { directory, usedBytes: usedSpace, availableBytes: freeSpace, claimedBytes: reservedSpaceForReplicas } = volume;
  const { storageType, capacityBytes: rfsCapacity } = volume;
  return [directory, { usedSpace, freeSpace, reservedSpaceForReplicas, storageType, rfsCapacity }];
}
