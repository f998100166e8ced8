import type { Random } from '@rfs/base/env';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { isStripedId } from '@rfs/protocol/erasure-coding';
import { pick } from '../clients/workload.js';
import { blameReplica, cutOffDatanode, cutOffRack } from '../faults/datanode-faults.js';
import type { DatanodeFaultGroup } from '../faults/kinds.js';
import type { Nemesis, Strikes } from '../faults/nemesis.js';
import { blockManagerConfigOf } from '../settings.js';
import type { SimDatanode, SimWorld } from '../world/types.js';
import { scanReplicas } from './damage.js';

const RACK_OUTAGE_MS = 40_000;
const DAMAGED_ONE_IN = 4;

/** The faults of modelled datanodes. */
export class ModelledDatanodeFaults {
  readonly strikes: Strikes<Exclude<DatanodeFaultGroup, 'real' | 'changesRealReplicas'>>;
  private readonly world: SimWorld;
  private readonly nemesis: Nemesis;
  private readonly random: Random;

  constructor(nemesis: Nemesis) {
    const { world, random } = nemesis;
    const { datanodes } = world;
    this.world = world;
    this.nemesis = nemesis;
    this.random = random;
    // In a federation, only the root group has the datanodes.
    const at = (strike: (node: SimDatanode) => void) => () => datanodes.length > 0 && strike(pick(random, datanodes));
    this.strikes = {
      'crash a datanode': at((node) => this.crash(node)),
      'restart a datanode': at((node) => this.announceRestart(node)),
      'power failure of a datanode': at((node) => this.cutPower(node)),
      'pause a datanode': at((node) => this.pause(node)),
      'cut off a datanode': at((node) => cutOffDatanode(nemesis, node, datanodes)),
      "lose a datanode's disk": at((node) => this.loseReplicas(node)),
      'lose a rack': at(({ rack }) => this.loseRack(rack)),
      'cut off a rack': at(({ rack }) => cutOffRack(nemesis, rack, datanodes)),
      'empty a datanode': at((node) => world.leaving.begin(node, 'decommission')),
      'blame a good replica': at((node) => this.blame(node)),
      'damage replicas': at((node) => this.damage(node)),
    };
  }

  private crash(node: SimDatanode): void {
    if (node.isOn) this.world.crashDatanode(node, this.drawDowntimeMs());
  }

  private announceRestart(node: SimDatanode): void {
    if (!node.isOn) return;
    node.isShuttingDown = true;
    const { heartbeatIntervalMs } = blockManagerConfigOf(this.world.plan.settings);
    this.world.scheduler.after(this.random.below(2 * heartbeatIntervalMs), () => this.restart(node));
  }

  /** A clean stop, during which the files of some finalized replicas may disappear. */
  private restart(node: SimDatanode): void {
    const { world, random } = this;
    if (!node.isShuttingDown) return;
    const mayLose = this.mayLose(node);
    // A namenode counts on a stopped datanode, so a block may lose only one replica in this way.
    const isFirstLoss = (id: number): boolean => world.datanodes.every(({ vanished }) => !vanished.has(id));
    const lost = [...node.replicas.keys()].filter(
      (id) => mayLose && node.replicas.get(id)!.state === 'FINALIZED' && isFirstLoss(id) && random.below(2) === 0,
    );
    world.stopDatanode(node, lost, this.drawDowntimeMs());
  }

  /** Some finalized replicas are back in `rbw`. Only real datanodes lose unsynced bytes. */
  private cutPower(node: SimDatanode): void {
    if (!node.isOn) return;
    this.crash(node);
    for (const [id, replica] of node.replicas) {
      if (replica.state !== 'FINALIZED' || replica.isDamaged || this.random.below(2) === 0) continue;
      this.world.groupChecker.excuse(id);
      replica.state = 'RWR';
      replica.wasFinalized = true;
    }
  }

  private pause({ process }: SimDatanode): void {
    process?.pause();
    this.nemesis.lasts(200 + this.drawDowntimeMs(), () => process?.resume(this.random));
  }

  private loseReplicas(node: SimDatanode): void {
    if (!this.mayLose(node)) return;
    node.loseDisk();
    this.world.crashDatanode(node, this.drawDowntimeMs());
  }

  private mayLose(node: SimDatanode): boolean {
    const { plan, isEnding, blockChecker } = this.world;
    return plan.losesDisks && !isEnding && blockChecker.mayLose(node);
  }

  /** All datanodes of the rack stop at once, and lose as many disks as the fault budget allows. */
  private loseRack(rack: string): void {
    const outageMs = 20 + this.random.below(RACK_OUTAGE_MS);
    for (const node of this.world.datanodes.filter((each) => each.rack === rack)) {
      if (this.mayLose(node)) node.loseDisk();
      this.world.crashDatanode(node, outageMs);
    }
  }

  private blame(node: SimDatanode): void {
    const server = this.world.leader()?.running?.server;
    if (server === undefined || node.replicas.size === 0) return;
    const [id, { stamp, text }] = pick(this.random, [...node.replicas]);
    const block = { id: id as BlockId, stamp: stamp as GenerationStamp, lengthBytes: text.length };
    if (blameReplica(server, node.id.datanodeUuid, block)) this.world.groupChecker.excuse(id);
  }

  /** Damages replicas of a datanode, and for some blocks all others too. */
  private damage(node: SimDatanode): void {
    const { random, world } = this;
    for (const [id, { stamp }] of node.replicas) {
      if (isStripedId(id as BlockId) || random.below(DAMAGED_ONE_IN) > 0) continue;
      const victims = random.below(2) === 0 ? [node] : world.datanodes;
      for (const victim of victims)
        if (victim.isRfs && victim.holds(id, stamp)) victim.replicas.get(id)!.isDamaged = true;
    }
    const server = world.leader()?.running?.server;
    if (server !== undefined) for (const each of world.datanodes) scanReplicas(world, each, server);
  }

  private drawDowntimeMs(): number {
    return 20 + this.random.below(this.nemesis.drawOutageMs());
  }
}
