import type { Clock, Random } from '@rfs/base/env';
import type { SnapshotDiffEntry } from '@rfs/client/dfs';
import { MIRROR_TARGET_XATTR } from '@rfs/protocol/attributes';
import { applyPlan } from './apply.js';
import { unmarkTarget } from './attributes.js';
import type { ClusterDirectory } from './cluster-directory.js';
import { LeaseLock, type LeaseLockOptions } from './lock.js';
import { STAGING_DIRECTORY } from './paths.js';
import { unplannedTargetChanges } from './plan.js';
import { ForeignWriteError, MirrorRefused, OVERWRITE_ADVICE } from './refusal.js';
import { type CommonSnapshot, controlFilePath, type MirrorState, readState, writeState } from './state.js';
import { ConcurrentTreeWorkers } from './workers.js';

/** What each command of the mirror needs. */
export interface MirrorEnvironment extends LeaseLockOptions {
  readonly random: Random;
  /** How many files are worked on at once. */
  readonly streams: number;
}

/** The maximum number of entries named in a message. */
const NAMED_COUNT = 5;

/** A locked target: the part of a round that needs no source. */
export class LockedTarget {
  readonly tree: ClusterDirectory;
  readonly workers: ConcurrentTreeWorkers;
  private readonly lock: LeaseLock;
  private readonly clock: Clock;

  private constructor(tree: ClusterDirectory, lock: LeaseLock, environment: MirrorEnvironment) {
    this.tree = tree;
    this.lock = lock;
    this.clock = environment.clock;
    this.workers = new ConcurrentTreeWorkers(environment.streams, environment.stop);
  }

  /** Runs `work` while no other mirror can use the directory. */
  static async use<T>(
    tree: ClusterDirectory,
    environment: MirrorEnvironment,
    work: (target: LockedTarget) => Promise<T>,
  ): Promise<T> {
    const lock = await LeaseLock.take(tree.client, controlFilePath(tree, 'lock'), tree.uri, environment);
    try {
      return await work(new LockedTarget(tree, lock, environment));
    } finally {
      await lock.release();
    }
  }

  async load(): Promise<MirrorState | undefined> {
    await this.lock.check();
    return readState(this.tree);
  }

  async store(state: MirrorState): Promise<MirrorState> {
    await this.lock.check();
    await writeState(this.tree, state);
    return state;
  }

  /** Throws MirrorRefused if the directory has changed since its newest snapshot, other than by a committed round. */
  async refuseForeignChanges(state: MirrorState): Promise<void> {
    const found = await fetchUnplannedTargetChanges(this.tree, state);
    if (found.length > 0)
      throw new ForeignWriteError(
        `Another client has written to ${this.tree.uri}: ${formatFirstItems(found.map(({ kind, path }) => `./${path} was ${kind}`))}. ${OVERWRITE_ADVICE}`,
      );
  }

  /** Carries out a committed round, and makes its snapshot. */
  async finishRound(state: MirrorState): Promise<MirrorState> {
    if (state.committed === undefined) return state;
    const { tree, workers, clock } = this;
    const { plan, ...complete } = state.committed;
    if (!(await tree.hasSnapshot(complete.snapshot))) {
      await applyPlan(plan, { target: tree, workers, clock, checkLock: () => this.lock.check() });
      await this.refuseForeignChanges(state);
      await this.lock.check();
      await tree.client.snapshots.create(tree.root, complete.snapshot);
    }
    return this.store({ ...state, complete, saved: undefined, committed: undefined });
  }
}

/** The changes of a target since its newest snapshot that no committed round explains. Throws MirrorRefused if that snapshot is gone. */
export async function fetchUnplannedTargetChanges(
  tree: ClusterDirectory,
  { saved, complete, committed }: MirrorState,
): Promise<SnapshotDiffEntry[]> {
  const plan = committed?.plan ?? [];
  const base = saved ?? complete?.snapshot;
  if (base === undefined) {
    return unplannedTargetChanges(
      [...(await tree.list('')).keys()].map((path) => ({ kind: 'created', path })),
      plan,
    );
  }
  if (!(await tree.hasSnapshot(base))) {
    throw new MirrorRefused(`The snapshot ${base} of ${tree.uri} was deleted. ${OVERWRITE_ADVICE}`);
  }
  return unplannedTargetChanges(await tree.client.snapshots.diff(tree.root, base), plan);
}

/**
 * Promotes a target to an independent directory, to which no mirror writes. A committed round is finished, and an
 * uncommitted one is discarded. Returns the newest snapshot from the source.
 */
export function promoteTarget(tree: ClusterDirectory, environment: MirrorEnvironment): Promise<string> {
  return LockedTarget.use(tree, environment, async (target) => {
    let state = requireMirrorTarget(tree, await target.load());
    try {
      state = await target.finishRound(state);
    } catch (error) {
      // The owners of the copy may write to it now, so their changes do not stop a promotion.
      if (!(error instanceof ForeignWriteError)) throw error;
      environment.notify(
        `The last round has no snapshot, because another client wrote to ${tree.uri} during the round`,
      );
    }
    const { snapshot } = snapshotAtPromotion(tree, { ...state, committed: undefined });
    await tree.client.delete(tree.absolute(STAGING_DIRECTORY), true);
    await target.store({ ...state, isPromoted: true, committed: undefined });
    await unmarkTarget(tree);
    return snapshot;
  });
}

/** Throws MirrorRefused if the directory has no state. */
export function requireMirrorTarget(tree: ClusterDirectory, state: MirrorState | undefined): MirrorState {
  if (state !== undefined) return state;
  throw new MirrorRefused(`${tree.uri} is not the target of a mirror. Specify the copy, not the original`);
}

/** The round that a target has after its promotion. Throws MirrorRefused if there is none. */
export function snapshotAtPromotion(
  tree: ClusterDirectory,
  { committed, complete, saved, source }: MirrorState,
): CommonSnapshot {
  const checkpoint = committed ?? (saved === undefined ? complete : undefined);
  if (checkpoint !== undefined) return checkpoint;
  throw new MirrorRefused(
    `${tree.uri} is not a complete copy yet: the first round from ${source} has not finished. Run the mirror ` +
      `again. To abandon it, delete ${controlFilePath(tree, 'state.json')} and the attribute ` +
      `trusted.${MIRROR_TARGET_XATTR.name} of ${tree.root}`,
  );
}

/** The start of a list, for a message. */
export function formatFirstItems(items: readonly string[]): string {
  const named = items.slice(0, NAMED_COUNT).join(', ');
  return items.length > NAMED_COUNT ? `${named}, and ${items.length - NAMED_COUNT} more` : named;
}
