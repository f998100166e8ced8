import type { Random } from '@rfs/base/env';
import { RepairQueue, type RepairTask } from '@rfs/datanode/reports';
import type { DatanodeCommandProto, RfsRepairStatusProto } from '@rfs/protocol/messages';
import { assertInvariant } from '../world/invariant.js';
import type { SimDatanode, SimWorld } from '../world/types.js';
import { decodeInternalBlocks } from './group-reconstruction.js';
import type { SimPullRepairs } from './pull-repairs.js';
import { type ReplicaCopy, replicaStateBeforeRecovery } from './replica.js';
import { simulateRpcCall } from './rpc.js';

const COPY_TIMEOUT_MS = 5000;
/** The longest time that a target needs to write a copy. */
const COPY_MS = 400;
/** One in this many tasks first waits for its disk, for up to a time that exceeds all timeouts of the namenode. */
const SLOW_ONE_IN = 16;
const SLOW_MS = 10_000;

type Done = (succeeded: boolean) => void;
type Executor = SimDatanode & { readonly pulls: SimPullRepairs; reportAgain(id: number): void };

/** Executes the repair tasks of one datanode process, through the real datanode's queue. */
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
      const delayMs = this.random.below(SLOW_ONE_IN) === 0 ? this.random.below(SLOW_MS) : 0;
      this.node.process!.setTimer(delayMs, () => (signal.aborted ? done(false) : this.run(task, done)));
    },
  });

  constructor(world: SimWorld, node: Executor, random: Random) {
    this.world = world;
    this.node = node;
    this.random = random;
  }

  /** Returns false if the command is not about repair. */
  execute(nameservice: string, command: DatanodeCommandProto): boolean {
    const { id, pulls } = this.node;
    const isExtension = (command.rfsPullCmd ?? command.rfsCancelRepairsCmd) !== undefined;
    assertInvariant(
      pulls.isEnabled || !isExtension,
      'pulls',
      () => `${id.datanodeUuid} gets a command that Apache does not know`,
    );
    return this.queue.execute(nameservice, command);
  }

  /** Undefined for a datanode like Apache's. */
  status(nameservice: string, isActive: boolean): RfsRepairStatusProto | undefined {
    return this.node.pulls.isEnabled ? this.queue.status(nameservice, isActive) : undefined;
  }

  private run(task: RepairTask, done: Done): void {
    if (task.kind === 'pull') this.node.pulls.pull(task.command, done);
    else if (task.kind === 'transfer') this.send(this.copiesOf(task), done);
    else decodeInternalBlocks(this.world, this.node, task.command, (copies) => this.send(copies, done));
  }

  /** Empty if the replica cannot be sent. */
  private copiesOf({ command: { block, targets } }: Extract<RepairTask, { kind: 'transfer' }>): ReplicaCopy[] {
    const { blockId: id, generationStamp, numBytes = 0 } = block;
    if (this.node.copyFault === 'unreadable') return [];
    const replica = this.node.replicas.get(id);
    if (replica === undefined || this.node.pulls.damagedRange(id) !== undefined) return [];
    const { stamp, text } = replica;
    if (replicaStateBeforeRecovery(replica) === 'FINALIZED' && stamp === generationStamp && text.length >= numBytes)
      return targets.map((target) => ({ block: { id, stamp }, text, target: target.id }));
    this.node.reportAgain(id);
    return [];
  }

  /** Like a real sender, it notices an unreachable target, but not one that discards the copy. */
  private send([copy, ...rest]: readonly ReplicaCopy[], done: Done): void {
    const { endpoint, process } = this.node;
    if (copy === undefined) {
      done(false);
      return;
    }
    const target = this.world.datanodeAt(copy.target);
    const takesMs = this.random.below(COPY_MS);
    const receive = ({ work, process, copyFault }: SimDatanode): boolean => {
      if (copyFault === 'unreachable') return false;
      if (work.beginCopy(copy.block)) process!.setTimer(takesMs, () => work.endCopy(copy.block, copy.text));
      return true;
    };
    simulateRpcCall<boolean>(
      this.world,
      { endpoint, process: process! },
      target.endpoint,
      COPY_TIMEOUT_MS,
      (back) => target.serve(endpoint, receive, back),
      (isSent = false) => (isSent && rest.length > 0 ? this.send(rest, done) : done(isSent)),
    );
  }
}
