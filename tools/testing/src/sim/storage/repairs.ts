import type { Random } from '@rfs/base/env';
import { RepairQueue, type RepairTask } from '@rfs/datanode/commands';
import { countNonEmptyDataBlocks } from '@rfs/protocol/erasure-coding';
import type {
  BlockECReconstructionInfoProto,
  DatanodeCommandProto,
  DatanodeInfoProto,
  RfsPullProto,
  RfsRepairStatusProto,
} from '@rfs/protocol/messages';
import { internalBlocksOf, SIM_EC_POLICY } from '../model/model-block-groups.js';
import { assertInvariant } from '../world/invariant.js';
import type { SimDatanode, SimWorld } from '../world/types.js';
import { internalBlockText } from './replica.js';

/** The longest time that a task normally takes. */
const COPY_MS = 400;
/** One in this many tasks first waits for its disk, for up to a time that exceeds all timeouts of the namenode. */
const SLOW_ONE_IN = 16;
const SLOW_MS = 10_000;
/** For one in this many replicas, the volume has no room for a pull. */
const UNREPAIRABLE_ONE_IN = 2;

type Executor = SimDatanode & { reportAgain(id: number): void };

/**
 * Executes the repair tasks of one datanode process, through the real datanode's queue. A task takes effect in one step, if
 * its sources and targets answer then. The product's transfers run in `sim/data-path`.
 */
export class SimRepairExecutor {
  xmitsInProgress = 0;
  private readonly world: SimWorld;
  private readonly node: Executor;
  private readonly random: Random;
  private readonly queue = new RepairQueue({
    maxReconstructions: 2,
    xmitsWeight: 0.5,
    volumeCount: () => 1,
    onLoad: (_, change) => {
      this.xmitsInProgress += change;
    },
    run: (task, signal, done) => {
      const delayMs = this.random.below(this.random.below(SLOW_ONE_IN) === 0 ? SLOW_MS : COPY_MS);
      this.node.process!.setTimer(delayMs, () => done(!signal.aborted && this.run(task)));
    },
  });

  constructor(world: SimWorld, node: Executor, random: Random) {
    this.world = world;
    this.node = node;
    this.random = random;
  }

  /** Returns false if the command is not about repair. */
  execute(nameservice: string, command: DatanodeCommandProto): boolean {
    const { id, isRfs } = this.node;
    const isExtension = (command.rfsPullCmd ?? command.rfsCancelRepairsCmd) !== undefined;
    assertInvariant(
      isRfs || !isExtension,
      'pulls',
      () => `${id.datanodeUuid} gets a command that Apache does not know`,
    );
    return this.queue.execute(nameservice, command);
  }

  /** Undefined for a datanode like Apache's. */
  status(nameservice: string, isActive: boolean): RfsRepairStatusProto | undefined {
    return this.node.isRfs ? this.queue.status(nameservice, isActive) : undefined;
  }

  private run(task: RepairTask): boolean {
    if (task.kind === 'pull') return this.pull(task.command);
    return task.kind === 'transfer' ? this.transfer(task) : this.reconstruct(task.command);
  }

  private transfer({ command: { block, targets } }: Extract<RepairTask, { kind: 'transfer' }>): boolean {
    const { blockId: id, generationStamp: stamp, numBytes = 0 } = block;
    const replica = this.node.replicas.get(id);
    if (replica === undefined || replica.isDamaged || this.node.copyFault === 'unreadable') return false;
    if (this.node.holds(id, stamp) && replica.text.length >= numBytes)
      return targets.every((target) => this.send(target, id, stamp, replica.text));
    this.node.reportAgain(id);
    return false;
  }

  /** The targets get the lowest internal blocks that are neither live nor excluded (StripedWriter.initTargetIndices). */
  private reconstruct(command: BlockECReconstructionInfoProto): boolean {
    const { block, liveBlockIndices, excludeReconstructedIndices, sourceDnInfos, targetDnInfos } = command;
    const { blockId, generationStamp: stamp, numBytes = 0 } = block;
    const all = internalBlocksOf(blockId, numBytes);
    const sources = sourceDnInfos.datanodes.filter((source, at) =>
      this.read(source, all.find(({ index }) => index === liveBlockIndices[at])!.id, stamp),
    );
    const lost = all
      .filter(({ index }) => !liveBlockIndices.includes(index) && !excludeReconstructedIndices?.includes(index))
      .slice(0, targetDnInfos.datanodes.length);
    if (lost.length === 0 || sources.length < countNonEmptyDataBlocks(SIM_EC_POLICY, numBytes)) return false;
    return lost.every(({ id, lengthBytes }, at) => {
      this.world.groupChecker.decoded();
      return this.send(targetDnInfos.datanodes[at]!, id, stamp, internalBlockText(lengthBytes));
    });
  }

  /** Any two damaged replicas together have all bytes. */
  private pull({ block: { blockId: id, generationStamp: stamp }, sources }: RfsPullProto): boolean {
    const { node } = this;
    const old = node.replicas.get(id);
    const offers = sources.datanodes.flatMap((source) => this.read(source, id, stamp) ?? []);
    const [first] = offers;
    if (first === undefined || node.copyFault === 'unreachable') return false;
    if (first.isDamaged && offers.length === 1 && !node.holds(id, stamp)) return false;
    if (old !== undefined && (old.stamp > stamp || this.isUnrepairable(id, stamp, old.stamp))) return false;
    node.store(id, { stamp, text: first.text, state: 'FINALIZED' });
    if (old !== undefined) node.verify(id);
    return true;
  }

  /** Only where the plain way is open: it deletes an outdated replica, and a damaged one if there are two good ones. */
  private isUnrepairable(id: number, stamp: number, oldStamp: number): boolean {
    const { datanodes, leaving } = this.world;
    const isGood = (node: SimDatanode) => node.holds(id, stamp) && !node.replicas.get(id)!.isDamaged;
    const good = datanodes.filter((node) => node !== this.node && !leaving.has(node) && isGood(node));
    return oldStamp % UNREPAIRABLE_ONE_IN === 0 && (oldStamp < stamp || good.length >= 2);
  }

  /** The source's complete replica; undefined if it has none, or cannot be read. */
  private read({ id: address }: DatanodeInfoProto, id: number, stamp: number) {
    const source = this.world.datanodeAt(address);
    const isReadable = source.answers(this.node.endpoint) && source.copyFault !== 'unreadable';
    return isReadable && source.holds(id, stamp) ? source.replicas.get(id) : undefined;
  }

  /** Like a real sender, it notices an unreachable target, but not one that discards the copy. */
  private send({ id: address }: DatanodeInfoProto, id: number, stamp: number, text: string): boolean {
    const target = this.world.datanodeAt(address);
    if (!target.answers(this.node.endpoint) || target.copyFault === 'unreachable') return false;
    if ((target.replicas.get(id)?.stamp ?? 0) < stamp) target.store(id, { stamp, text, state: 'FINALIZED' });
    return true;
  }
}
