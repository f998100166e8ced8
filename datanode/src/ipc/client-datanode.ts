import { FairWorkQueue } from '@rfs/base/collections';
import type { FailureError } from '@rfs/base/failure';
import { failure, refusalError } from '@rfs/protocol/exceptions';
import type { DatanodeVolumeInfoProto, ExtendedBlockProto, RfsReplicaTrashResponseProto } from '@rfs/protocol/messages';
import { reconfigurationCalls } from '@rfs/protocol/reconfiguration';
import { type ProtocolTable, protocols, type RpcCall } from '@rfs/protocol/rpc';
import { describeReplicaStorage } from '../compress-dedup/index.js';
import { REPORTED_HADOOP_VERSION } from '../namenodes/index.js';
import {
  type Block,
  type FoundReplica,
  formatBlock,
  isFromBeforeRestart,
  type ReplicaStore,
  restoreReplicasFromTrash,
} from '../store/index.js';
import { blockFromProto, requiredAccessForRead, storageTypeToProto } from '../transfer/index.js';
import { restrictToPrivilegedUsers } from './authorization.js';
import type { IpcDeps } from './dependencies.js';
import { requireInitialized, requireReplicaStore, respondWithResult } from './respond.js';

const NOTHING = {};
/** A reader then asks the next datanode (DFSInputStream.readBlockLength). */
const UNKNOWN_LENGTH = -1;
/** A reader causes each check of a length, but the namenodes serve it as a datanode's call, on the connection of the heartbeats. */
const LENGTH_CHECK_LIMITS = { maxRunning: 64, maxRunningPerCaller: 16, maxWaiting: 4096 };
/**
 * The values of hadoop.common.configuration.version and hadoop.hdfs.configuration.version in Hadoop's default files.
 */
const CONFIG_VERSION = 'core-3.0.0,hdfs-1';

/**
 * The datanode balances its disks automatically and accepts no plans. HDFS responds like this when its disk balancer is
 * disabled.
 */
const noDiskBalancer = (call: RpcCall<unknown>): void =>
  call.fail(failure('DiskBalancerException', 'Disk Balancer is not enabled.'));

/** The calls that clients and `dfsadmin` make to a datanode (DataNode's implementation of ClientDatanodeProtocol). */
export function addClientDatanodeProtocol(table: ProtocolTable, node: IpcDeps): void {
  const adminCalls = restrictToPrivilegedUsers<typeof protocols.clientDatanode.methods>(node.superusers, {
    refreshNamenodes: (call) =>
      void respondWithResult(call, async () => {
        await node.refreshNamenodes();
        return NOTHING;
      }),
    deleteBlockPool: (call) =>
      call.fail(
        failure(
          'IOException',
          'The block pool is still running. First do a refreshNamenodes to shutdown the block pool service',
        ),
      ),
    shutdownDatanode: (call, { forUpgrade }) => {
      node.shutDown(forUpgrade);
      call.reply(NOTHING);
    },
    evictWriters: (call) =>
      void respondWithResult(call, async () => {
        await requireReplicaStore(node).stopWriters();
        return NOTHING;
      }),
    getVolumeReport: (call) =>
      void respondWithResult(call, async () => ({ volumeInfo: await volumeReport(requireReplicaStore(node), node) })),
    rfsGetReplicaTrash: (call) => void respondWithResult(call, async () => trashReport(requireReplicaStore(node), 0)),
    rfsRestoreReplicaTrash: (call) =>
      void respondWithResult(call, async () =>
        trashReport(requireReplicaStore(node), await restoreReplicasFromTrash(requireReplicaStore(node))),
      ),
    rfsDescribeReplicas: (call, { blocks }) =>
      void respondWithResult(call, async () => ({
        replicas: await describeReplicaStorage(requireReplicaStore(node), blocks.map(blockFromProto)),
      })),
    rfsSetCodec: (call, { block, codec }) =>
      void respondWithResult(call, async () => ({
        outcome: await requireInitialized(node.rewriter()).setCodec(blockFromProto(block), codec),
      })),
    rfsShareReplica: (call, { block, source }) =>
      void respondWithResult(call, async () => ({
        outcome: await requireInitialized(node.rewriter()).share(blockFromProto(block), blockFromProto(source)),
      })),
    submitDiskBalancerPlan: noDiskBalancer,
    cancelDiskBalancerPlan: noDiskBalancer,
    queryDiskBalancerPlan: noDiskBalancer,
    getDiskBalancerSetting: noDiskBalancer,
    triggerBlockReport: (call, { incremental, nnAddress }) => {
      if (node.triggerReport(incremental, nnAddress === '' ? undefined : nnAddress)) call.reply(NOTHING);
      else call.fail(failure('IOException', `This datanode has no namenode ${nnAddress}`));
    },
  });
  const lengthChecks = new FairWorkQueue(LENGTH_CHECK_LIMITS);
  table.add(protocols.clientDatanode, {
    ...adminCalls,
    ...restrictToPrivilegedUsers<typeof protocols.reconfiguration.methods>(
      node.reconfigurers,
      reconfigurationCalls(node.settings),
    ),
    getReplicaVisibleLength: (call, { block }) =>
      void respondWithResult(call, async () => {
        const store = requireReplicaStore(node);
        const refusal = node.access.checkLogin(
          call.tokenIdentifier,
          requiredAccessForRead({ block }, 0),
          call.clientAddress,
        );
        if (refusal !== undefined) throw refusalError('InvalidToken', refusal.message);
        const isLongest = (replica: Block) =>
          lengthChecks.run(
            call.user,
            () => !call.isGone(),
            () => node.isLongestReplica(replica),
            () =>
              refusalError('RetriableException', 'Too many readers wait for the length of a replica. Try again later.'),
          );
        return { length: await visibleLength(store, block, isLongest) };
      }),
    getBlockLocalPathInfo: (call) =>
      call.fail(
        failure(
          'UnsupportedOperationException',
          'legacy short-circuit reads are not supported. Set dfs.domain.socket.path instead',
        ),
      ),
    getDatanodeInfo: (call) =>
      call.reply({
        localInfo: {
          softwareVersion: REPORTED_HADOOP_VERSION,
          configVersion: CONFIG_VERSION,
          uptime: Math.floor(node.uptimeMs() / 1000),
        },
      }),
    getBalancerBandwidth: (call) => call.reply({ bandwidth: node.balancerBandwidth() }),
  });
}

/**
 * How much of a replica readers may see. A replica with a newer generation stamp than the block is accepted too
 * (FsDatasetImpl.getReplicaVisibleLength).
 */
async function visibleLength(
  store: ReplicaStore,
  proto: ExtendedBlockProto,
  isLongest: IpcDeps['isLongestReplica'],
): Promise<number> {
  const block = blockFromProto(proto);
  const view = store.viewInPool(block);
  if (view === null) {
    throw refusalError('ReplicaNotFoundException', `Replica does not exist ${formatBlock(block)}`);
  }
  if (view.generationStamp < block.generationStamp) {
    const replica = formatBlock({ ...block, generationStamp: view.generationStamp });
    throw refused(
      `replica.getGenerationStamp() < block.getGenerationStamp(), block=${formatBlock(block)}, replica=${replica}`,
    );
  }
  const { generationStamp, visibleBytes: lengthBytes } = view;
  if (lengthBytes === undefined) return UNKNOWN_LENGTH;
  if (!(await isFromBeforeRestart(store, view))) return lengthBytes;
  return (await isLongest({ ...block, generationStamp, lengthBytes })) ? lengthBytes : UNKNOWN_LENGTH;
}

async function volumeReport(store: ReplicaStore, node: IpcDeps): Promise<DatanodeVolumeInfoProto[]> {
  const counts = new Float64Array(store.volumes.length);
  const count = ({ volume }: FoundReplica): void => {
    counts[volume]!++;
  };
  for (let shard = 0; shard < store.finalizedShardCount; shard++) {
    store.walkFinalized(shard, count);
    await node.pause();
  }
  return store.volumes
    .filter((volume) => volume.failure === null)
    .map((volume) => ({
      path: volume.directory,
      storageType: storageTypeToProto(volume.storageType),
      usedSpace: volume.usedBytes,
      freeSpace: volume.availableBytes,
      reservedSpace: volume.reservedBytes,
      reservedSpaceForReplicas: volume.claimedBytes,
      numBlocks: counts[volume.index]!,
    }));
}

function trashReport(store: ReplicaStore, restored: number): RfsReplicaTrashResponseProto {
  const report = { replicas: 0, bytes: 0, restored };
  for (const { trash } of store.volumes.filter((volume) => volume.failure === null)) {
    report.replicas += trash.replicas;
    report.bytes += trash.bytes;
  }
  return report;
}

function refused(message: string): FailureError {
  return refusalError('IOException', message);
}
