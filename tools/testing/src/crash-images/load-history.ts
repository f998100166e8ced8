import type { ExpectedPathExistence, LoadChangeListener } from '../load/index.js';

interface Transition {
  readonly exists: boolean;
  readonly requestedAt: number;
  acknowledgedAt: number;
}

/**
 * The changes that a load requested, and those that were acknowledged. Each is stored with the length of the record at
 * that time.
 */
export class LoadHistory implements LoadChangeListener {
  private readonly paths = new Map<string, Transition[]>();
  private readonly recordedBytes: () => number;
  /** Number of acknowledged changes. */
  changes = 0;

  constructor(recordedBytes: () => number) {
    this.recordedBytes = recordedBytes;
  }

  requested(after: ExpectedPathExistence): void {
    const requestedAt = this.recordedBytes();
    for (const [path, exists] of after) {
      const before = this.paths.get(path);
      const transition = { exists, requestedAt, acknowledgedAt: Number.POSITIVE_INFINITY };
      if (before === undefined) this.paths.set(path, [transition]);
      else before.push(transition);
    }
  }

  acknowledged(after: ExpectedPathExistence): void {
    const at = this.recordedBytes();
    for (const [path] of after) (this.paths.get(path)?.at(-1) as Transition).acknowledgedAt = at;
    this.changes++;
  }

  /**
   * Compares `found`, all paths below the root of the load, with what must exist after a power loss at `offset`.
   * Returns what is wrong.
   */
  wrongIn(found: ReadonlySet<string>, offset: number): string[] {
    const wrong: string[] = [];
    for (const [path, transitions] of this.paths) {
      let allowed = new Set([false]);
      for (const { exists, requestedAt, acknowledgedAt } of transitions) {
        if (acknowledgedAt <= offset) allowed = new Set([exists]);
        else if (requestedAt <= offset) allowed.add(exists);
      }
      if (!allowed.has(found.has(path))) wrong.push(`${path} ${found.has(path) ? 'came back' : 'is lost'}`);
    }
    for (const path of found) if (!this.paths.has(path)) wrong.push(`${path} was never asked for`);
    return wrong;
  }
}
