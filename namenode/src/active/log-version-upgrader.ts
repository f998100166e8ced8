import { type Clock, type PeriodicRun, PeriodicTask } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import { membersLackingLogVersion, type RaftGroup } from '../consensus/replicator/index.js';
import { CommandKind, type StateMachine } from '../namespace/index.js';
import type { Proposer } from '../runtime/index.js';

interface VersionUpgradeDeps {
  readonly group: Pick<RaftGroup, 'members' | 'knownVersion'>;
  readonly machine: StateMachine;
  readonly proposer: Proposer;
  readonly clock: Clock;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
}

/** How often a leader that supports a newer version than the log has checks whether all members support it too. */
const CHECK_MS = 1000;

/**
 * Upgrades the log to the newest version once all members run a release that supports it. An older release could not
 * apply the log afterwards, so any outdated or unresponsive member blocks this step of a rolling upgrade.
 */
export class LogVersionUpgrader {
  private readonly deps: VersionUpgradeDeps;
  private readonly raised: () => void;
  private readonly checks: PeriodicTask;
  /** True once the members have had time to respond to this leader. */
  private hasWaited = false;
  private logged = '';

  /** `raised` is called when the log has got a newer version. */
  constructor(deps: VersionUpgradeDeps, raised: () => void) {
    this.deps = deps;
    this.raised = raised;
    this.checks = new PeriodicTask(deps.clock, CHECK_MS, (run) => this.check(run));
  }

  /** Called when this node becomes the leader. */
  start(): void {
    this.checks.runNow();
  }

  /** Called when this node steps down. */
  stop(): void {
    this.hasWaited = false;
    this.logged = '';
    this.checks.stop();
  }

  private check(run: PeriodicRun): void {
    const { group, machine, proposer, logger } = this.deps;
    const version = machine.release.newestVersion;
    if (machine.state.version === version) {
      this.checks.stop();
      return;
    }
    const missing = membersLackingLogVersion(group, version);
    if (missing.length > 0) {
      if (this.hasWaited) this.logOutdated(version, missing);
      this.hasWaited = true;
      return;
    }
    const done = run.defer();
    proposer.proposeInternal(
      CommandKind.RAISE_VERSION,
      { version },
      {
        applied: () => {
          done();
          if (machine.state.version < version) return;
          logger.info('all members support the newest log version; it is now active', { version });
          this.raised();
        },
        refused: () => done(),
      },
    );
  }

  /** Logs the members that block the upgrade, each time that this changes. */
  private logOutdated(version: number, missing: readonly string[]): void {
    const text = missing.join(', ');
    if (text === this.logged) return;
    this.logged = text;
    this.deps.logger.warn('the log version is not upgraded until all members run the new release', {
      version: this.deps.machine.state.version,
      next: version,
      waitsFor: text,
    });
  }
}
