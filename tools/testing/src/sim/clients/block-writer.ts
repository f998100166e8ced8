import { isFailure } from '@rfs/base/failure';
import type { BlockId } from '@rfs/base/ids';
import {
  internalBlockBytes,
  internalBlockId,
  MISSING_DATANODE_PLACEHOLDER,
  requiredDatanodeCount,
} from '@rfs/protocol/erasure-coding';
import type { DatanodeInfoProto, LocatedBlockProto } from '@rfs/protocol/messages';
import { SIM_EC_POLICY, STRIPE_BYTES } from '../model/model-block-groups.js';
import { internalBlockText, type SimReplica, type SimReplicaState } from '../storage/replica.js';
import type { SimDatanode } from '../world/types.js';
import { drawEdgeCaseLong } from './invalid-calls.js';
import {
  type ClientJobContext,
  callNamenode,
  fromLocatedBlock,
  type SimClientBlock,
  type SimClientJob,
  toBlockProto,
} from './steps.js';

/** A writer may pause this long between packets. */
const PACKET_PAUSE_MS = 600;
/** A writer may be so slow to replace a datanode that it has restarted by then. */
const REPLACEMENT_PAUSE_MS = 4000;
/** One in this many packets is followed by an fsync. */
const SYNCS_ONE_IN = 4;
/** One in this many fsyncs has a wrong length. */
const LIES_ONE_IN = 20;

/** A datanode of the pipeline, and its internal block. */
interface Place {
  readonly node: SimDatanode;
  readonly index: number;
}

/**
 * Writes one block or block group, and makes the calls to the namenode that a real writer makes. Each packet reaches all
 * datanodes that answer in one step. The product's pipelines run in `sim/data-path`.
 */
export class SimBlockWriter {
  private readonly worker: ClientJobContext;
  private readonly file: { readonly src: string; readonly fileId: number };
  private readonly isStriped: boolean;
  /** All datanodes that have been in the pipeline, as a namenode described them. */
  private readonly joined: DatanodeInfoProto[];
  private places: Place[];
  private block: SimClientBlock;
  private text = '';

  constructor(worker: ClientJobContext, file: SimBlockWriter['file'], located: LocatedBlockProto) {
    const { locs, blockIndices } = located;
    this.worker = worker;
    this.file = file;
    this.isStriped = blockIndices !== undefined;
    this.joined = [...locs];
    this.places = locs.map(({ id }, at) => ({ node: worker.world.datanodeAt(id), index: blockIndices?.[at] ?? 0 }));
    this.block = fromLocatedBlock(located);
  }

  /** Creates the replicas of a new block. Returns the datanodes that fail. Internal blocks begin with their first cells. */
  create(): DatanodeInfoProto[] {
    if (this.isStriped) return [];
    const all = this.places;
    this.store(this.block.stamp, 'RBW', (replica) => replica === undefined);
    return this.joined.filter((_, at) => !this.places.includes(all[at]!));
  }

  /** Appends to a complete block. Returns the block at its end; undefined if the writer dies or gives up. */
  *append(): SimClientJob<SimClientBlock | undefined> {
    const before = this.worker.world.blockChecker.contentOf(this.block.id, this.block.length);
    if (before === undefined) return undefined;
    this.text = before;
    return (yield* this.renew('RBW')) ? yield* this.write() : undefined;
  }

  /** Sends some packets, and finalizes the replicas. Returns the same as `append`. */
  *write(): SimClientJob<SimClientBlock | undefined> {
    const { worker, file } = this;
    const { random } = worker;
    for (let left = 1 + random.below(3); left > 0; left--) {
      if (random.below(worker.world.plan.diesOneIn) === 0) {
        worker.die();
        return undefined;
      }
      yield { type: 'pause', ms: random.below(2) === 0 ? random.below(PACKET_PAUSE_MS) : 1 };
      if (!(yield* this.send(this.drawPacket(left === 1), 'RBW'))) return undefined;
      if (this.isStriped || random.below(SYNCS_ONE_IN) > 0) continue;
      const lastBlockLength = random.below(LIES_ONE_IN) === 0 ? drawEdgeCaseLong(random) : this.block.length;
      yield* callNamenode('fsync', { ...file, client: worker.holder, lastBlockLength });
    }
    yield { type: 'pause', ms: 1 };
    return (yield* this.send('', 'FINALIZED')) ? this.block : undefined;
  }

  private drawPacket(isLast: boolean): string {
    const { random } = this.worker;
    if (this.isStriped) return internalBlockText(isLast ? 1 + random.below(STRIPE_BYTES) : STRIPE_BYTES);
    return String.fromCharCode(...Array.from({ length: 1 + random.below(4) }, () => 97 + random.below(26)));
  }

  private *send(packet: string, state: SimReplicaState): SimClientJob<boolean> {
    const { block, places } = this;
    this.text += packet;
    this.store(block.stamp, state, (replica, place) =>
      replica === undefined ? this.isEmptyAt(place) : replica.state === 'RBW' && replica.stamp === block.stamp,
    );
    if (this.places.length < places.length && !(yield* this.renew(state, packet !== ''))) return false;
    this.block = { ...this.block, length: this.text.length };
    return true;
  }

  /** Continues with a new stamp on the datanodes that answer. Returns false if they are too few, or the namenode refuses. */
  private *renew(state: SimReplicaState, mayReplace = false): SimClientJob<boolean> {
    const { block, isStriped } = this;
    const { holder: clientName, random } = this.worker;
    const needed = isStriped ? SIM_EC_POLICY.dataUnits : 1;
    if (this.places.length < needed) return false;
    const added = mayReplace && !isStriped && random.below(4) > 0 ? yield* this.addDatanode() : undefined;
    const oldBlock = toBlockProto(block);
    const request = { block: oldBlock, clientName };
    const stamped = yield* callNamenode<{ block: LocatedBlockProto }>('updateBlockForPipeline', request);
    if (isFailure(stamped)) return false;
    const stamp = stamped.block.b.generationStamp;
    this.store(stamp, state, (replica, place) =>
      replica === undefined ? place === added || this.isEmptyAt(place) : replica.stamp < stamp,
    );
    if (this.places.length < needed) return false;
    this.block = { ...block, stamp };
    const { ids, storages } = describeTargets(
      isStriped ? byBlockIndex(this.places) : this.places.map(({ node }) => node),
    );
    const update = { clientName, oldBlock, newBlock: toBlockProto(this.block), newNodes: ids, storageIDs: storages };
    return !isFailure(yield* callNamenode('updatePipeline', update));
  }

  /** Adds a datanode to the pipeline if the namenode offers one, which may be one that has left it. */
  private *addDatanode(): SimClientJob<Place | undefined> {
    const { world, holder, random } = this.worker;
    yield { type: 'pause', ms: random.below(REPLACEMENT_PAUSE_MS) };
    const nodes = this.places.map(({ node }) => node);
    const isOutside = ({ id }: DatanodeInfoProto): boolean => !nodes.includes(world.datanodeAt(id));
    const offered = yield* callNamenode<{ block: LocatedBlockProto }>('getAdditionalDatanode', {
      ...this.file,
      clientName: holder,
      blk: toBlockProto(this.block),
      existings: nodes.map(({ id }) => ({ id })),
      existingStorageUuids: describeTargets(nodes).storages,
      excludes: this.joined.filter(isOutside),
      numAdditionalNodes: 1,
    });
    const added = isFailure(offered) ? undefined : offered.block.locs.find(isOutside);
    if (added === undefined) return undefined;
    this.joined.push(added);
    this.places.push({ node: world.datanodeAt(added.id), index: 0 });
    return this.places.at(-1);
  }

  /** True for an internal block that has no acknowledged byte, so that it need not exist. */
  private isEmptyAt({ index }: Place): boolean {
    return this.isStriped && internalBlockBytes(SIM_EC_POLICY, this.block.length, index) === 0;
  }

  /** Stores the text on the datanodes that answer and whose replica fits. The others leave the pipeline. */
  private store(
    stamp: number,
    state: SimReplicaState,
    fits: (replica: SimReplica | undefined, place: Place) => boolean,
  ): void {
    this.places = this.places.filter((place) => {
      const { node, index } = place;
      const id = internalBlockId(this.block.id as BlockId, index);
      const text = this.isStriped
        ? internalBlockText(internalBlockBytes(SIM_EC_POLICY, this.text.length, index))
        : this.text;
      if (this.isStriped && text === '') return true;
      if (!node.answers(this.worker.endpoint) || !fits(node.replicas.get(id), place)) return false;
      node.store(id, { stamp, text, state });
      return true;
    });
  }
}

/** The datanode of each internal block of a group; undefined where it has none. */
function byBlockIndex(places: readonly Place[]): (SimDatanode | undefined)[] {
  const length = requiredDatanodeCount(SIM_EC_POLICY);
  return Array.from({ length }, (_, at) => places.find(({ index }) => index === at)?.node);
}

/** The datanodes and their storages, as calls name them. */
function describeTargets(nodes: readonly (SimDatanode | undefined)[]) {
  return {
    ids: nodes.map((node) => node?.id ?? MISSING_DATANODE_PLACEHOLDER),
    storages: nodes.map((node) => node?.volume.storageId ?? ''),
  };
}
