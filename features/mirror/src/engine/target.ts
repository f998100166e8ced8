import type { Clock, Random } from '@rfs/base/env';
import type { DiffEntry } from '@rfs/client/dfs';
import { MIRROR_TARGET_XATTR } from '@rfs/protocol/attributes';
import { applyPlan } from './apply.js';
import { unmarkTarget } from './attributes.js';
import { Lock, type LockOptions } from './lock.js';
import { STAGING } from './paths.js';
import { foreignChanges } from './plan.js';
import { ForeignWrite, MirrorRefused, OVERWRITE_ADVICE } from './refusal.js';
import { type Checkpoint, controlPath, readState, type State, writeState } from './state.js';
import type { Tree } from './tree.js';
import { Workers } from './workers.js';

/** What each command of the mirror needs. */
export interface MirrorEnvironment extends LockOptions {
  readonly random: Random;
  /** How many files are worked on at once. */
  readonly streams: number;
}

/** The maximum number of entries named in a message. */
const NAMED_COUNT = 5;

/** A locked target: the part of a round that needs no source. */
export class LockedTarget {
  readonly tree: Tree;
  readonly workers: Workers;
  private readonly lock: Lock;
  private readonly clock: Clock;

  private constructor(tree: Tree, lock: Lock, environment: MirrorEnvironment) {
    this.tree = tree;
    this.lock = lock;
    this.clock = environment.clock;
    this.workers = new Workers(environment.streams, environment.stop);
  }

  /** Runs `work` while no other mirror can use the directory. */
  static async use<T>(
    tree: Tree,
    environment: MirrorEnvironment,
    work: (target: LockedTarget) => Promise<T>,
  ): Promise<T> {
    const lock = await Lock.take(tree.client, controlPath(tree, 'lock'), tree.uri, environment);
    try {
      return await work(new LockedTarget(tree, lock, environment));
    } finally {
      await lock.release();
    }
  }

  async load(): Promise<State | undefined> {
    await this.lock.check();
    return readState(this.tree);
  }

  async store(state: State): Promise<State> {
    await this.lock.check();
    await writeState(this.tree, state);
    return state;
  }

  /** Throws MirrorRefused if the directory has changed since its newest snapshot, other than by a committed round. */
  async refuseForeignChanges(state: State): Promise<void> {
    const found = await foreignChangesOf(this.tree, state);
    if (found.length > 0)
      throw new ForeignWrite(
        `Another client has written to ${this.tree.uri}: ${firstFew(found.map(({ kind, path }) => `./${path} was ${kind}`))}. ${OVERWRITE_ADVICE}`,
      );
  }

  /** Carries out a committed round, and makes its snapshot. */
  async finishRound(state: State): Promise<State> {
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
export async function foreignChangesOf(tree: Tree, { saved, complete, committed }: State): Promise<DiffEntry[]> {
  const plan = committed?.plan ?? [];
  const base = saved ?? complete?.snapshot;
  if (base === undefined) {
    return foreignChanges(
      [...(await tree.list('')).keys()].map((path) => ({ kind: 'created', path })),
      plan,
    );
  }
  if (!(await tree.hasSnapshot(base))) {
    throw new MirrorRefused(`The snapshot ${base} of ${tree.uri} was deleted. ${OVERWRITE_ADVICE}`);
  }
  return foreignChanges(await tree.client.snapshots.diff(tree.root, base), plan);
}

/**
 * Promotes a target to an independent directory, to which no mirror writes. A committed round is finished, and an
 * uncommitted one is discarded. Returns the newest snapshot from the source.
 */
export function promote(tree: Tree, environment: MirrorEnvironment): Promise<string> {
  return LockedTarget.use(tree, environment, async (target) => {
    let state = checkTarget(tree, await target.load());
    try {
      state = await target.finishRound(state);
    } catch (error) {
      // The owners of the copy may write to it now, so their changes do not stop a promotion.
      if (!(error instanceof ForeignWrite)) throw error;
      environment.notify(
        `The last round has no snapshot, because another client wrote to ${tree.uri} during the round`,
      );
    }
    const { snapshot } = promotedCheckpoint(tree, { ...state, committed: undefined });
    await tree.client.delete(tree.absolute(STAGING), true);
    await target.store({ ...state, isPromoted: true, committed: undefined });
    await unmarkTarget(tree);
    return snapshot;
  });
}

/** Throws MirrorRefused if the directory has no state. */
export function checkTarget(tree: Tree, state: State | undefined): State {
  if (state !== undefined) return state;
  throw new MirrorRefused(`${tree.uri} is not the target of a mirror. Specify the copy, not the original`);
}

/** The round that a target has after its promotion. Throws MirrorRefused if there is none. */
export function promotedCheckpoint(tree: Tree, { committed, complete, saved, source }: State): Checkpoint {
  const checkpoint = committed ?? (saved === undefined ? complete : undefined);
  if (checkpoint !== undefined) return checkpoint;
  throw new MirrorRefused(
    `${tree.uri} is not a complete copy yet: the first round from ${source} has not finished. Run the mirror ` +
      `again. To abandon it, delete ${controlPath(tree, 'state.json')} and the attribute ` +
      `trusted.${MIRROR_TARGET_XATTR.name} of ${tree.root}`,
  );
}

/** The start of a list, for a message. */
export function firstFew(items: readonly string[]): string {
  const named = items.slice(0, NAMED_COUNT).join(', ');
  return items.length > NAMED_COUNT ? `${named}, and ${items.length - NAMED_COUNT} more` : named;
}
