import type { Random } from '@rfs/base/env';
import type { RaftMessage } from '@rfs/namenode/consensus/raft';
import type { SimCluster } from '../world/cluster.js';
import { NO_LINK_FAULTS } from '../world/network.js';
import type { SimRemoteStore } from '../world/remote-store.js';
import type { SimMember } from '../world/types.js';
import type { DatanodeFaultGroup, FaultGroup } from './kinds.js';
import type { Nemesis, Strikes } from './nemesis.js';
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
const SAFE_MS = 8000;
/** The longest time for which clients do nothing. */
const IDLE_MS = 240_000;

/** The faults of the namenodes, the journal nodes, the remote store and the network as a whole. */
export class MemberFaults {
  readonly strikes: Strikes<Exclude<FaultGroup, DatanodeFaultGroup | 'directories'>>;
  private readonly world: SimCluster;
  private readonly nemesis: Nemesis;
  private readonly random: Random;

  constructor(world: SimCluster, nemesis: Nemesis) {
    this.world = world;
    this.nemesis = nemesis;
    this.random = nemesis.random;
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
    this.nemesis.lasts(200 + this.random.below(this.nemesis.drawOutageMs() / 2), () => store.heal());
  }

  /** A crash right after a promise (a vote or an acknowledgement) is the most likely to show an error. */
  private observeMessage(member: SimMember, message: RaftMessage): void {
    const promises = message.type === 'requestVoteReply' ? 8 : message.type === 'appendEntriesReply' ? 600 : 0;
    const { isHeavy } = this.world.plan.faults.get('crash after a promise')!;
    if (promises === 0 || !this.nemesis.isStriking || this.random.below(isHeavy ? promises / 4 : promises) > 0) return;
    this.world.scheduler.after(this.random.below(4), () =>
      this.nemesis.begin('crash after a promise', () => this.crash(member, 300)),
    );
  }

  private pick(): SimMember {
    const { members } = this.world;
    return members[this.random.below(members.length)]!;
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
    this.nemesis.lasts(500, () => {
      disk.setFaults(undefined);
      if (member.disk === disk && disk.stopped) this.crash(member);
    });
  }

  private pause(member: SimMember): void {
    const process = member.running?.process;
    process?.pause();
    this.nemesis.lasts(200 + this.random.below(12_000), () => process?.resume(this.random));
  }

  /** Cuts the member off from the other members. Clients can still reach it. */
  private isolate(member: SimMember): void {
    const others = this.world.members.filter((other) => other !== member).map(({ endpoint }) => endpoint);
    this.world.network.divide([member.endpoint], others);
    this.nemesis.healLater();
  }

  private cutOneWay(): void {
    for (let count = 1 + this.random.below(3); count > 0; count--) {
      this.world.network.sever(this.pick().endpoint, this.pick().endpoint);
    }
    this.nemesis.healLater();
  }

  private split(): void {
    const sides: [number[], number[]] = [[], []];
    for (const { endpoint } of this.world.members) sides[this.random.below(2)]!.push(endpoint);
    this.world.network.divide(...sides);
    this.nemesis.healLater();
  }

  /** The link between the two members fails and recovers many times. */
  private flap(one: SimMember, other: SimMember): void {
    this.world.network.flap(one.endpoint, other.endpoint, 20 + this.random.below(1500));
    this.nemesis.healLater();
  }

  private degradeNetwork(): void {
    const { network } = this.world;
    const { random } = this;
    network.linkFaults = {
      lossOneIn: 4 + random.below(40),
      repeatOneIn: 4 + random.below(40),
      delayMs: 1 + random.below(random.below(3) === 0 ? 1000 : 60),
    };
    this.nemesis.lasts(1000 + random.below(8000), () => {
      network.linkFaults = { ...NO_LINK_FAULTS };
    });
  }

  private stall(member: SimMember): void {
    const { pace } = member;
    pace.stallMs = 20 + this.random.below(4000);
    this.nemesis.lasts(500 + this.random.below(6000), () => {
      pace.stallMs = 0;
    });
  }

  /** The disk answers nothing for up to minutes, and then everything. */
  private hang(member: SimMember): void {
    member.pace.hang();
    this.nemesis.lasts(this.random.below(HANG_MS), () => member.pace.recover());
  }

  private fill(member: SimMember): void {
    const { disk } = member;
    disk.setFaults(({ kind }) => (kind === 'write' || kind === 'syncedWrite' ? 'ENOSPC' : undefined));
    this.nemesis.lasts(500 + this.random.below(6000), () => disk.setFaults(undefined));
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
