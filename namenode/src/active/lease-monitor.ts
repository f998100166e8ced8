import type { Clock } from '@rfs/base/env';
import type { InodeId } from '@rfs/base/ids';
import type { BlockManager } from '../blocks/index.js';
import { type LeaseManager, type LeaseTable, NAMENODE_LEASE_HOLDER } from '../clients/index.js';
import type { StateMachine } from '../namespace/index.js';
import type { CooperativeScheduler, Proposer, Steps } from '../runtime/index.js';
import { DeletedOpenFileFinder } from './deleted-open-files.js';
import { RoundRobinSelector } from './round-robin.js';

/**
 * The maximum number of files that are released in one check, so that many vanished writers do not cause a burst of work.
 * As many block recoveries may be repeated.
 */
const MAX_RELEASES_PER_CHECK = 1000;
/** Each open file can have its own lease holder. */
const HOLDERS_PER_STEP = 1000;

export interface LeaseMonitorDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly proposer: Proposer;
  readonly leases: LeaseTable;
  readonly leaseManager: LeaseManager;
  readonly scans: Pick<CooperativeScheduler, 'add'>;
  readonly clock: Clock;
}

/**
 * The lease monitor: starts lease recovery for the files of writers beyond the hard limit (LeaseManager.Monitor), and for
 * deleted files that are retained.
 */
export class LeaseMonitor {
  private readonly deps: LeaseMonitorDeps;
  /** Some files can never be closed, so abandoned files and those with failed recoveries are chosen round-robin. */
  private readonly abandoned = new RoundRobinSelector<InodeId>(MAX_RELEASES_PER_CHECK);
  private readonly failed = new RoundRobinSelector<number>(MAX_RELEASES_PER_CHECK);
  private readonly deletedFiles: DeletedOpenFileFinder;
  /** The check that continues in time slices. */
  private running: Steps<void> | undefined;

  constructor(deps: LeaseMonitorDeps) {
    this.deps = deps;
    this.deletedFiles = new DeletedOpenFileFinder(deps.machine);
  }

  /** Renews all leases when this node becomes the leader (LeaseManager.renewAllLeases). */
  renewAllLeases(): void {
    this.running = undefined;
    this.deps.leases.clear();
    this.deps.leaseManager.softExpired = new Set();
  }

  /** Starts the recoveries that are due. Runs every dfs.namenode.lease-recheck-interval-ms. */
  check(): void {
    const { blocks, leases, proposer, scans } = this.deps;
    // Only a leader expires the renewal times, so a former one would keep them forever.
    if (!proposer.leading) leases.clear();
    if (this.running !== undefined) return;
    const steps = this.checkInSteps();
    this.running = steps;
    const step = (): boolean => {
      if (this.running !== steps) return true;
      // A recovery would leave out the datanodes that have not registered yet.
      if (!proposer.leading || blocks.safeMode.startup || steps.next().done) this.running = undefined;
      return this.running === undefined;
    };
    if (!step()) scans.add({ step });
  }

  private *checkInSteps(): Steps<void> {
    const { machine, blocks, leases, leaseManager, clock } = this.deps;
    const nowMs = clock.monotonicMs();
    const isAbandoned = (holder: string | undefined): boolean =>
      holder !== undefined && (holder === NAMENODE_LEASE_HOLDER || leases.hardExpired(holder, nowMs));
    const soft = new Set<string>();
    const expired: string[] = [];
    let count = 0;
    for (const holder of machine.leases.allHolders()) {
      if (leases.softExpired(holder, nowMs)) soft.add(holder);
      if (holder !== NAMENODE_LEASE_HOLDER && isAbandoned(holder)) expired.push(holder);
      if (++count % HOLDERS_PER_STEP === 0) yield;
    }
    // The files that the namenode itself holds come last. Some of them stay open until a datanode comes back.
    expired.push(NAMENODE_LEASE_HOLDER);
    const chosen = yield* this.abandoned.next(this.filesOf(expired));
    const failed = yield* this.failed.next([blocks.recoveriesToRepeat(nowMs)]);
    const found = yield* this.deletedFiles.find(MAX_RELEASES_PER_CHECK);
    // Between the steps, a lease may have been renewed, or a file may have been opened again or undeleted.
    const deleted = found.filter((inode) => this.deletedFiles.isRetained(inode));
    const abandoned = chosen.filter((inode) => isAbandoned(machine.leases.holderOf(inode)));
    // A file whose rows a remote store cannot supply now is left for a later check.
    for (const inode of new Set([...abandoned, ...failed, ...deleted]))
      machine.misses.orMiss(() => leaseManager.release(inode));
    for (const each of blocks.recoveriesWithoutDatanodes().slice(0, MAX_RELEASES_PER_CHECK))
      leaseManager.closeWithoutReplicas(each);
    leaseManager.softExpired = soft;
    for (const _ of leases.forgetIdle((holder) => machine.leases.fileCountOf(holder) > 0, nowMs))
      if (++count % HOLDERS_PER_STEP === 0) yield;
  }

  private *filesOf(holders: readonly string[]): Iterable<Iterable<InodeId>> {
    for (const holder of holders) yield this.deps.machine.leases.filesOf(holder);
  }
}
