import type { DiffEntry } from '@rfs/client/dfs';
import type { Attributes } from './attributes.js';
import { depthOf, isMirrored, join, STAGING } from './paths.js';
import { Scope } from './scope.js';

/** An entry of the target. A step acts only while its path leads to this inode, so each step can be repeated. */
export interface Inode {
  readonly path: string;
  readonly id: number;
}

/** Staged bytes that belong at the end of a file. */
export interface Tail {
  readonly path: string;
  readonly fromBytes: number;
  readonly toBytes: number;
}

/** A step that appends an entry's remaining bytes and sets its attributes, at its new path. */
export interface Update extends Inode {
  readonly op: 'update';
  readonly attributes: Attributes;
  readonly tail?: Tail | undefined;
}

export type Step =
  | (Inode & { readonly op: 'delete' })
  | (Inode & { readonly op: 'rename'; readonly to: string })
  | Update;

/** Batches run in order. The steps of one batch do not depend on each other. */
export type Plan = readonly (readonly Step[])[];

/** What the comparison of the target with a snapshot has found, in any order. */
export interface Changes {
  /** Entries that leave their old paths. Those that are not also in `placed` are deleted. */
  readonly vacated: Inode[];
  /** Staged and moved entries, with their new paths. */
  readonly placed: (Inode & { readonly to: string })[];
  readonly updates: Update[];
}

/**
 * Orders the changes of a round. Renames can form cycles, and can leave a directory that is then deleted. So all entries leave
 * their old paths first, the deepest first, and the moved ones wait in the staging directory. Then all reach their new paths from
 * the top. Attributes come last, because renames and deletes change the times of directories.
 */
export function planRound({ vacated, placed, updates }: Changes): Plan {
  const kept = new Set(placed.map(({ id }) => id));
  const aside = (id: number): string => join(STAGING, `moved-${id}`);
  const leaving = vacated.map(
    ({ path, id }): Step => (kept.has(id) ? { op: 'rename', path, id, to: aside(id) } : { op: 'delete', path, id }),
  );
  const arriving = placed.map(({ path, id, to }) => ({
    op: 'rename' as const,
    path: isMirrored(path) ? aside(id) : path,
    id,
    to,
  }));
  return [...byDepth(leaving, ({ path }) => path).reverse(), ...byDepth(arriving, ({ to }) => to), updates];
}

function byDepth<T>(steps: readonly T[], pathOf: (step: T) => string): T[][] {
  const levels: T[][] = [];
  for (const step of steps) {
    const depth = depthOf(pathOf(step));
    levels[depth] ??= [];
    levels[depth].push(step);
  }
  return Object.values(levels);
}

/**
 * The changes of the target since its newest snapshot that the plan does not explain: another writer has made them. The
 * attributes of the top directory do not count, because staging changes it too, and each round sets them.
 */
export function foreignChanges(diff: readonly DiffEntry[], plan: Plan): DiffEntry[] {
  const steps = plan.flat();
  const newPaths = new Map(
    steps.flatMap((step) => (step.op === 'rename' && isMirrored(step.to) ? [[step.id, step.to] as const] : [])),
  );
  const own = new Scope();
  for (const { op, path, id } of steps) if (op !== 'update') own.vacate(path, newPaths.get(id));
  const placed = new Set<string | undefined>(newPaths.values());
  const updated = new Set<string | undefined>(steps.filter(({ op }) => op === 'update').map(({ path }) => path));
  const isOwn = (entry: DiffEntry): boolean => {
    if (!isMirrored(entry.path)) return entry.kind !== 'renamed' || !isMirrored(entry.to) || placed.has(entry.to);
    const newPath = own.newPathOf(entry.path);
    switch (entry.kind) {
      case 'modified':
        return newPath === '' || newPath === undefined || updated.has(newPath);
      case 'created':
        return placed.has(own.newPlaceOf(entry.path));
      case 'deleted':
        return own.vacated.has(entry.path);
      case 'renamed':
        return isMirrored(entry.to) ? own.vacated.get(entry.path) === entry.to : own.vacated.has(entry.path);
    }
  };
  return diff.filter((entry) => !isOwn(entry));
}
