import type { Random } from '@rfs/base/env';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { RaftMessage } from '@rfs/namenode/consensus/raft';
import { isStripedId } from '@rfs/protocol/erasure-coding';
import { blockManagerConfigOf } from '../settings.js';
import { scanReplicas } from '../storage/damage.js';
import type { SimCluster } from '../world/cluster.js';
import { NO_LINK_FAULTS } from '../world/network.js';
import type { SimRemoteStore } from '../world/remote-store.js';
import { drawKind } from '../world/swarm.js';
import type { SimDatanode, SimMember } from '../world/types.js';
import type { FaultKind } from './kinds.js';
import {
  corruptAllJournals,
  corruptEarlierJournalFrame,
  corruptLastJournalFrame,
  corruptNewestSegment,
  deleteOldestSegments,
  flipBitInStoreRows,
  injectStateDivergence,
  makeJournalUnreadable,
  resurrectDeletedRow,
  rollBackJournal,
  truncateJournal,
} from './silent-damage.js';

const HANG_MS = 180_000;
const RACK_OUTAGE_MS = 40_000;
const SAFE_MS = 8000;
/** The longest time for which clients do nothing. */
const IDLE_MS = 240_000;
const DAMAGED_ONE_IN = 4;

/** Causes faults in the cluster, within the limits that docs/explanation/simulator.md describes. */
export class Nemesis {
  private readonly world: SimCluster;
  private readonly random: Random;
  private readonly everyMs: number;
  private readonly strikes: Readonly<Record<FaultKind, () => void>>;

  /** `everyMs` is the average time between two faults. */
  constructor(world: SimCluster, everyMs: number) {
    this.world = world;
    this.random = world.random.fork('nemesis');
    this.everyMs = everyMs;
    const { random } = this;
    this.strikes = {
      'crash after a promise': () => {},
      crash: () => this.crash(this.pick()),
      restart: () => this.restart(this.pick()),
      'crash leader': () => this.crash(world.leader() ?? this.pick()),
      'power failure of all': () => this.crashAll(),
      'crash at a disk operation': () => this.cutPower(this.pick()),
      pause: () => this.pause(this.pick()),
      'pause leader': () => this.pause(world.leader() ?? this.pick()),
      isolate: () => this.isolate(this.pick()),
      'isolate leader': () => this.isolate(world.leader() ?? this.pick()),
      'one-way cut': () => this.cutOneWay(),
      split: () => this.split(),
      'flapping link': () => this.flap(this.pick(), this.pick()),
      'leader taken for dead': () => world.missed(world.leader() ?? this.pick()),
      'bad weather': () => this.degradeNetwork(),
      'disk stall': () => this.stall(this.pick()),
      'disk hangs': () => this.hang(this.pick()),
      'disk full': () => this.fill(this.pick()),
      'sync fails': () => this.failSync(this.pick()),
      'safe mode': () => world.operator.secure(random.below(SAFE_MS)),
      'other settings': () => world.operator.configure(),
      'nobody asks': () => world.idle(random.below(IDLE_MS)),
      'nobody asks for a moment': () => world.idle(random.below(SAFE_MS)),
      'clock jump': () => this.pick().jumpWallClock(random.below(20_001) - 10_000),
      transfer: () => this.transfer(),
      'demote a voter': () => world.operator.demote(this.pick()),
      'deal the votes': () => world.operator.deal(),
      'remove a member': () => this.removeMember(this.pick()),
      'lose a disk': () => this.loseDisk(this.pick()),
      'kill a worker': () => this.pick().running?.server?.workers?.kill(),
      'pause a worker': () => this.pick().running?.server?.workers?.pause(random.below(SAFE_MS)),
      'crash a datanode': () => this.crashDatanode(this.pickDatanode()),
      'restart a datanode': () => this.announceRestart(this.pickDatanode()),
      'power failure of a datanode': () => this.cutDatanodePower(this.pickDatanode()),
      'pause a datanode': () => this.pauseDatanode(this.pickDatanode()),
      'cut off a datanode': () => this.cutDatanode(this.pickDatanode()),
      "lose a datanode's disk": () => this.loseReplicas(this.pickDatanode()),
      'lose a rack': () => this.loseRack(this.pickRack()),
      'cut off a rack': () => this.cutRack(this.pickRack()),
      'empty a datanode': () => this.emptyDatanode(this.pickDatanode()),
      'blame a good replica': () => this.blame(this.pickDatanode()),
      'damage replicas': () => this.damage(this.pickDatanode()),
      'flip a bit': () => this.harm(corruptEarlierJournalFrame),
      'unreadable sector': () => this.harm(makeJournalUnreadable),
      'damage the last write': () => this.harm(corruptLastJournalFrame),
      'truncate the journal': () => this.harm(truncateJournal),
      'roll back the journal': () => this.harm(rollBackJournal),
      'damage all journals': () => this.harm(({ world }) => corruptAllJournals(world, random)),
      "damage the namenodes' journals": () => this.harmNamenodes(corruptNewestSegment),
      "delete the namenodes' oldest segments": () => this.harmNamenodes(deleteOldestSegments),
      'flip a stored bit': () => this.harm(flipBitInStoreRows),
      'revive a row': () => this.harm(resurrectDeletedRow),
      diverge: () => this.harm(injectStateDivergence),
      'store away': () => this.disturbStore((store) => cutOff(store, world.members)),
      'cut off from the store': () => this.disturbStore((store) => cutOff(store, [this.pick()])),
      'slow store': () => this.disturbStore((store) => Object.assign(store, { delayMs: 20 + random.below(1500) })),
      'uncertain commits': () =>
        this.disturbStore((store) => Object.assign(store, { uncertainOneIn: 1 + random.below(3) })),
    };
    if (world.plan.faults.has('crash after a promise'))
      world.onMessage = (member, message) => this.observeMessage(member, message);
    if (everyMs > 0) this.next();
  }

  /** Damages one member, if all others are intact. */
  private harm(fault: (member: SimMember, random: Random) => void): void {
    if (this.mayHarm()) fault(this.pick(), this.random);
  }

  /** Damages all namenodes, if all members are intact. The journal nodes must be a majority. */
  private harmNamenodes(fault: (member: SimMember, random: Random) => void): void {
    if (!this.mayHarm()) return;
    for (const member of this.world.members) if (!member.isJournalNode) fault(member, this.random);
  }

  private disturbStore(begin: (store: SimRemoteStore) => void): void {
    const store = this.world.remote!;
    begin(store);
    this.world.scheduler.after(200 + this.random.below(this.outageMs() / 2), () => store.heal());
  }

  private next(): void {
    const { random, world } = this;
    world.scheduler.after(1 + random.below(2 * this.everyMs), () => {
      const kind = drawKind(random, world.plan.faults);
      if (world.isEnding || kind === undefined) return;
      this.strikes[kind]();
      this.next();
    });
  }

  /** A crash right after a promise (a vote or an acknowledgement) is the most likely to show an error. */
  private observeMessage(member: SimMember, message: RaftMessage): void {
    const promises = message.type === 'requestVoteReply' ? 8 : message.type === 'appendEntriesReply' ? 600 : 0;
    const { isHeavy } = this.world.plan.faults.get('crash after a promise')!;
    if (promises === 0 || this.random.below(isHeavy ? promises / 4 : promises) > 0) return;
    this.world.scheduler.after(this.random.below(4), () => this.crash(member, 300));
  }

  private pick(): SimMember {
    const { members } = this.world;
    return members[this.random.below(members.length)]!;
  }

  private pickDatanode(): SimDatanode | undefined {
    const { datanodes } = this.world;
    return datanodes.length === 0 ? undefined : datanodes[this.random.below(datanodes.length)];
  }

  /** For a moment, or for so long that the datanode counts as dead. */
  private crashDatanode(node: SimDatanode | undefined): void {
    if (node?.isOn === true) this.world.crashDatanode(node, 20 + this.random.below(this.outageMs()));
  }

  private announceRestart(node: SimDatanode | undefined): void {
    if (node?.isOn !== true) return;
    node.isShuttingDown = true;
    const { heartbeatIntervalMs } = blockManagerConfigOf(this.world.plan.settings);
    this.world.scheduler.after(this.random.below(2 * heartbeatIntervalMs), () => this.restartDatanode(node));
  }

  /** A clean stop, during which the files of some finalized replicas may disappear. */
  private restartDatanode(node: SimDatanode): void {
    const { world, random } = this;
    if (!node.isShuttingDown) return;
    const mayLose = this.mayLose(node);
    // A namenode counts on a stopped datanode, so a block may lose only one replica in this way.
    const isFirstLoss = (id: number): boolean => world.datanodes.every(({ vanished }) => !vanished.has(id));
    const lost = [...node.replicas.keys()].filter(
      (id) => mayLose && node.replicas.get(id)!.state === 'FINALIZED' && isFirstLoss(id) && random.below(2) === 0,
    );
    world.stopDatanode(node, lost, 20 + random.below(this.outageMs()));
  }

  /** Some finalized replicas are back in `rbw`. Only `sim/data-path` loses unsynced bytes. */
  private cutDatanodePower(node: SimDatanode | undefined): void {
    if (node?.isOn !== true) return;
    this.crashDatanode(node);
    for (const [id, replica] of node.replicas) {
      if (replica.state !== 'FINALIZED' || replica.isDamaged || this.random.below(2) === 0) continue;
      this.world.groupChecker.excuse(id);
      replica.state = 'RWR';
      replica.wasFinalized = true;
    }
  }

  private pauseDatanode(node: SimDatanode | undefined): void {
    const process = node?.process;
    process?.pause();
    this.world.scheduler.after(200 + this.random.below(this.outageMs()), () => process?.resume(this.random));
  }

  /** Cuts the datanode off from some namenodes or from some datanodes. */
  private cutDatanode(node: SimDatanode | undefined): void {
    if (node === undefined) return;
    const { everyMember, datanodes, network } = this.world;
    const others = this.random.below(3) === 0 ? datanodes : everyMember;
    network.divide(
      [node.endpoint],
      others.filter(() => this.random.below(2) === 0).map(({ endpoint }) => endpoint),
    );
    this.healLater();
  }

  private loseReplicas(node: SimDatanode | undefined): void {
    if (node === undefined || !this.mayLose(node)) return;
    node.loseDisk();
    this.world.crashDatanode(node, 20 + this.random.below(this.outageMs()));
  }

  private mayLose(node: SimDatanode): boolean {
    const { plan, isEnding, blockChecker } = this.world;
    return plan.losesDisks && !isEnding && blockChecker.mayLose(node);
  }

  /** The datanodes of a random rack. */
  private pickRack(): SimDatanode[] {
    const chosen = this.pickDatanode();
    return this.world.datanodes.filter(({ rack }) => rack === chosen?.rack);
  }

  /** All datanodes of the rack stop at once, and lose as many disks as the fault budget allows. */
  private loseRack(rack: readonly SimDatanode[]): void {
    const outageMs = 20 + this.random.below(RACK_OUTAGE_MS);
    for (const node of rack) {
      if (this.mayLose(node)) node.loseDisk();
      this.world.crashDatanode(node, outageMs);
    }
  }

  /** The switch of the rack fails. */
  private cutRack(rack: readonly SimDatanode[]): void {
    const { everyMember, datanodes, network } = this.world;
    const others = [...everyMember, ...datanodes.filter((node) => !rack.includes(node))];
    network.divide(
      rack.map(({ endpoint }) => endpoint),
      others.map(({ endpoint }) => endpoint),
    );
    this.healLater();
  }

  /** A reader or another datanode with a bad memory reports a good replica as damaged. */
  private blame(node: SimDatanode | undefined): void {
    const server = this.world.leader()?.running?.server;
    if (node === undefined || server === undefined || node.replicas.size === 0) return;
    const [id, { stamp, text }] = [...node.replicas][this.random.below(node.replicas.size)]!;
    const block = { id: id as BlockId, stamp: stamp as GenerationStamp, lengthBytes: text.length };
    const datanode = server.blocks.datanodes.get(node.id.datanodeUuid);
    if (datanode?.isRfs && stamp % 2 === 0) {
      server.blocks.readerReports.add(datanode, block, 'reader');
      return;
    }
    this.world.groupChecker.excuse(id);
    server.blocks.reportBadBlock(block, node.id.datanodeUuid, '');
  }

  /** Damages replicas of a datanode, and for some blocks all others too. */
  private damage(node: SimDatanode | undefined): void {
    if (node === undefined) return;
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

  private emptyDatanode(node: SimDatanode | undefined): void {
    if (node !== undefined) this.world.leaving.begin(node);
  }

  private outageMs(): number {
    return this.random.below(2) === 0 ? 2000 : this.world.plan.outageMs;
  }

  private crash(member: SimMember, withinMs = 6000): void {
    if (member.isOn) this.world.crash(member, 20 + this.random.below(withinMs));
  }

  private restart(member: SimMember): void {
    member.prepareStop();
    this.crash(member);
  }

  private crashAll(): void {
    for (const member of this.world.members) this.crash(member);
  }

  private cutPower(member: SimMember): void {
    const { disk } = member;
    let left = 1 + this.random.below(20);
    disk.setFaults(() => (--left === 0 ? 'stop' : undefined));
    this.world.scheduler.after(500, () => {
      disk.setFaults(undefined);
      if (member.disk === disk && disk.stopped) this.crash(member);
    });
  }

  private pause(member: SimMember): void {
    const process = member.running?.process;
    process?.pause();
    this.world.scheduler.after(200 + this.random.below(12_000), () => process?.resume(this.random));
  }

  /** Cuts the member off from the other members. Clients can still reach it. */
  private isolate(member: SimMember): void {
    const others = this.world.members.filter((other) => other !== member).map(({ endpoint }) => endpoint);
    this.world.network.divide([member.endpoint], others);
    this.healLater();
  }

  private cutOneWay(): void {
    for (let count = 1 + this.random.below(3); count > 0; count--) {
      this.world.network.sever(this.pick().endpoint, this.pick().endpoint);
    }
    this.healLater();
  }

  private split(): void {
    const sides: [number[], number[]] = [[], []];
    for (const { endpoint } of this.world.members) sides[this.random.below(2)]!.push(endpoint);
    this.world.network.divide(...sides);
    this.healLater();
  }

  /** The link between the two members fails and recovers many times. */
  private flap(one: SimMember, other: SimMember): void {
    this.world.network.flap(one.endpoint, other.endpoint, 20 + this.random.below(1500));
    this.healLater();
  }

  private healLater(): void {
    this.world.scheduler.after(500 + this.random.below(8000), () => this.world.network.heal());
  }

  private degradeNetwork(): void {
    const { network, scheduler } = this.world;
    const { random } = this;
    network.linkFaults = {
      lossOneIn: 4 + random.below(40),
      repeatOneIn: 4 + random.below(40),
      delayMs: 1 + random.below(random.below(3) === 0 ? 1000 : 60),
    };
    scheduler.after(1000 + random.below(8000), () => {
      network.linkFaults = { ...NO_LINK_FAULTS };
    });
  }

  private stall(member: SimMember): void {
    const { pace } = member;
    pace.stallMs = 20 + this.random.below(4000);
    this.world.scheduler.after(500 + this.random.below(6000), () => {
      pace.stallMs = 0;
    });
  }

  /** The disk answers nothing for up to minutes, and then everything. */
  private hang(member: SimMember): void {
    member.pace.hang();
    this.world.scheduler.after(this.random.below(HANG_MS), () => member.pace.recover());
  }

  private fill(member: SimMember): void {
    const { disk } = member;
    disk.setFaults(({ kind }) => (kind === 'write' || kind === 'syncedWrite' ? 'ENOSPC' : undefined));
    this.world.scheduler.after(500 + this.random.below(6000), () => disk.setFaults(undefined));
  }

  private failSync(member: SimMember): void {
    const { disk } = member;
    disk.setFaults(({ kind }) => {
      if (kind !== 'sync' && kind !== 'syncedWrite') return undefined;
      disk.setFaults(undefined);
      return 'EIO';
    });
  }

  private transfer(): void {
    const leader = this.world.leader();
    const to = this.pick().id;
    if (leader === undefined || to === leader.id) return;
    leader.running!.process.run(() => leader.running!.replicator.transferTo(to));
  }

  /** A disk may be lost only while all others are good: no quorum survives the loss of a majority. */
  private loseDisk(member: SimMember): void {
    if (this.mayHarm() && this.world.operator.isReplaceable(member)) this.world.operator.lost(member);
  }

  /** The removed member comes back with an empty disk. */
  private removeMember(member: SimMember): void {
    if (!this.world.isEnding) this.world.operator.remove(member);
  }

  private mayHarm(): boolean {
    return !this.world.isEnding && this.world.operator.isWhole;
  }
}

function cutOff(store: SimRemoteStore, members: readonly SimMember[]): void {
  for (const { endpoint } of members) store.cutOff.add(endpoint);
}
