import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { GetBlocksRequestProto, GetBlocksResponseProto } from '@rfs/protocol/messages';
import type { ReplySink } from '@rfs/protocol/service';
import type { BalancerBlockListing, BlockManager, BlockWithLocations } from '../blocks/index.js';
import type { StartupSafeModeCheck } from '../clients/index.js';
import { blockMessage } from '../datanodes/index.js';
import { type StateMachine, safeModeRefusal } from '../namespace/index.js';
import type { ClientWorkScheduler, TimeSlicedWork } from '../runtime/index.js';

export interface BalancerBlocksServiceDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly scheduler: ClientWorkScheduler;
  readonly clock: Clock;
  readonly checkStartup: StartupSafeModeCheck;
}

/** The number of slots of the block map that one step checks. It takes well under a millisecond. */
const SLOTS_PER_STEP = 10_000;
/** GetBlocksRequestProto.minBlockSize if the balancer does not send it (dfs.balancer.getBlocks.min-block-size). */
const DEFAULT_MIN_BLOCK_BYTES = 10 * 1024 * 1024;

type Sink = ReplySink<GetBlocksResponseProto>;

/**
 * Serves a balancer's requests for the blocks of a datanode (NameNodeRpcServer.getBlocks). Every namenode uses its own
 * block map.
 */
export class BalancerBlocksService {
  private readonly deps: BalancerBlocksServiceDeps;

  constructor(deps: BalancerBlocksServiceDeps) {
    this.deps = deps;
  }

  /** Runs in time slices, because a datanode may have millions of blocks. */
  getBlocks(request: GetBlocksRequestProto, sink: Sink): void {
    const { blocks, machine, scheduler, clock } = this.deps;
    const { size, minBlockSize = DEFAULT_MIN_BLOCK_BYTES, timeInterval = 0, storageType, datanode: id } = request;
    const refusal = this.refusal(size, minBlockSize);
    if (refusal !== undefined) {
      sink.fail(refusal);
      return;
    }
    const datanode = blocks.datanodes.get(id.datanodeUuid);
    if (datanode === undefined) {
      sink.fail(failure('HadoopIllegalArgumentException', `Datanode ${id.ipAddr}:${id.xferPort} not found.`));
      return;
    }
    // Refuse until the datanode has reported its blocks: the balancer would take an empty listing to mean that no
    // replica is misplaced.
    if (request.rfsMisplaced && datanode.storages.some((each) => each.contentsStale && each.replicaCount > 0)) {
      datanode.expediteReport();
      const text = `Datanode ${datanode.name} has not confirmed its blocks since it restarted or the leader changed. Try again later`;
      sink.fail(failure('IOException', text));
      return;
    }
    const hotSinceMs = clock.nowMs() - timeInterval;
    const listing = blocks.list({
      datanode,
      sizeBytes: size,
      minBlockBytes: minBlockSize,
      type: storageType,
      misplaced: request.rfsMisplaced,
      isHot: (owner) => timeInterval > 0 && (machine.tree.byId(owner)?.atimeMs ?? 0) > hotSinceMs,
    });
    const isRing = blocks.placement.nextMove !== undefined;
    scheduler.addForClient(new Listing(listing, isRing, sink), (refusal) => sink.fail(refusal));
  }

  private refusal(size: number, minBlockSize: number): Failure | undefined {
    const { blocks, clock, checkStartup } = this.deps;
    if (size <= 0 || minBlockSize < 0) {
      return failure('IllegalArgumentException', `Unexpected not positive size: ${size}`);
    }
    const text = 'Cannot execute getBlocks';
    const refused = checkStartup(() => text);
    if (refused !== undefined || !blocks.safeMode.on) return refused;
    return safeModeRefusal(text, blocks.safeModeTip(clock.monotonicMs()));
  }
}

class Listing implements TimeSlicedWork {
  private readonly listing: BalancerBlockListing;
  private readonly isRing: boolean;
  private readonly sink: Sink;

  constructor(listing: BalancerBlockListing, isRing: boolean, sink: Sink) {
    this.listing = listing;
    this.isRing = isRing;
    this.sink = sink;
  }

  step(): boolean {
    if (!this.listing.step(SLOTS_PER_STEP)) return false;
    const blocks = this.listing.blocks.map(listedMessage);
    this.sink.reply({ blocks: { blocks }, ...(this.isRing && { rfsRing: true }) });
    return true;
  }
}

function listedMessage({ id, stamp, lengthBytes, policy, replicas, target }: BlockWithLocations) {
  const storages = replicas.map(({ storage }) => storage);
  return {
    block: blockMessage({ id, stamp, lengthBytes }),
    datanodeUuids: storages.map(({ datanode }) => datanode.uuid),
    storageUuids: storages.map((storage) => storage.id),
    storageTypes: storages.map(({ type }) => type),
    indices: policy && Uint8Array.from(replicas, ({ blockIndex }) => blockIndex),
    dataBlockNum: policy?.dataUnits,
    cellSize: policy?.cellSizeBytes,
    rfsTarget: target?.uuid,
  };
}
