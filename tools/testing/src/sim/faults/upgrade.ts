import type { Random } from '@rfs/base/env';
import type { MemberLogVersions } from '@rfs/namenode/consensus/replicator';
import {
  CURRENT_RELEASE_LOG_VERSIONS,
  NEWEST_LOG_VERSION,
  type ReleaseLogVersions,
  type StateMachine,
} from '@rfs/namenode/namespace';
import type { SimMember, SimWorld } from '../world/types.js';

/** The operator looks this often whether all members are well, and then goes on with the next machine. */
const PAUSE_MS = 5000;
/** The same while there are faults. It is longer, so that both releases lead while the group is mixed. */
const PAUSE_UNDER_FAULTS_MS = 15_000;
/** While other machines still have the old release, one in so many steps installs it again on an upgraded one. */
const BACK_ONE_IN = 4;
/** A release that only the simulator has. */
const NEXT_RELEASE: ReleaseLogVersions = { ...CURRENT_RELEASE_LOG_VERSIONS, newestVersion: NEWEST_LOG_VERSION + 1 };

/**
 * The operator installs a new release on one machine after another. The new release knows one more version of the log's
 * rules. In runs without an upgrade, all machines keep today's release.
 */
export class SimRollingUpgrade {
  /** The release that all machines have at the end. */
  private readonly target: ReleaseLogVersions;
  private readonly world: SimWorld;
  private readonly random: Random;
  /** The machines with the old release. */
  private readonly old: Set<SimMember>;

  constructor(world: SimWorld, isWanted: boolean) {
    this.world = world;
    this.random = world.random.fork('upgrade');
    this.target = isWanted ? NEXT_RELEASE : CURRENT_RELEASE_LOG_VERSIONS;
    this.old = new Set(isWanted ? world.members : []);
    if (isWanted) this.scheduleCheck();
  }

  /** The release that is installed on the machine. */
  releaseOf(member: SimMember): ReleaseLogVersions {
    return this.old.has(member) ? CURRENT_RELEASE_LOG_VERSIONS : this.target;
  }

  versionsOf(machine: StateMachine): MemberLogVersions {
    return {
      known: machine.release.newestVersion,
      get valid() {
        return machine.state.version;
      },
    };
  }

  /** True when the new version is valid. A member that never comes back holds it back forever. */
  get isDone(): boolean {
    const { gone, members } = this.world;
    if (gone.size > 0) return members.every((member) => gone.has(member) || !this.old.has(member));
    return members.every(
      ({ isJournalNode, running }) => isJournalNode || running?.machine.state.version === this.target.newestVersion,
    );
  }

  private scheduleCheck(): void {
    this.world.scheduler.after(this.world.isEnding ? PAUSE_MS : PAUSE_UNDER_FAULTS_MS, () => {
      if (this.old.size === 0) return;
      if (this.world.operator.isWhole || this.world.isEnding) this.step();
      this.scheduleCheck();
    });
  }

  private step(): void {
    const { members, gone, isEnding } = this.world;
    const isRollback = !isEnding && this.random.below(BACK_ONE_IN) === 0;
    const chosen = members.filter((member) => !gone.has(member) && this.old.has(member) !== isRollback);
    if (chosen.length === 0) return;
    const member = chosen[this.random.below(chosen.length)]!;
    if (isRollback) this.old.add(member);
    else this.old.delete(member);
    this.world.crash(member, 20 + this.random.below(1000));
  }
}
