import type { Clock } from '@rfs/base/env';
import type { DiffModifiedEntry } from '../../namespace/index.js';

/** The memory of all diffs together. The one that was used last stays, however large it is. */
const MAX_BYTES = 256 * 2 ** 20;
/** A diff is dropped if no page of it is requested for this long. */
const MAX_IDLE_MS = 60_000;
/** The memory of a diff, of a changed inode and of a created or deleted entry, without their texts and paths. */
const DIFF_BYTES = 1024;
const CHANGE_BYTES = 256;
const ENTRY_BYTES = 96;

/** A snapshot diff of which a caller has not read the last page. */
export interface UnfinishedDiff {
  /** The changes that the caller may see. */
  readonly changes: readonly DiffModifiedEntry[];
  /** The applied index of the state in which they were computed. */
  readonly appliedIndex: number;
  /** The fingerprints of the permission scans that the caller has passed. */
  readonly passedScans: string;
  /** The cursor of the page after the one that was read last. */
  readonly nextCursor: string;
}

interface Kept {
  readonly diff: UnfinishedDiff;
  readonly bytes: number;
  readonly usedMs: number;
}

/** Keeps snapshot diffs for their next pages, within a limit of memory and of time. */
export class UnfinishedDiffs {
  private readonly clock: Clock;
  private readonly maxBytes: number;
  /** The least recently used first. */
  private readonly kept = new Map<string, Kept>();
  private bytes = 0;

  constructor(clock: Clock, maxBytes = MAX_BYTES) {
    this.clock = clock;
    this.maxBytes = maxBytes;
  }

  get(key: string): UnfinishedDiff | undefined {
    return this.kept.get(key)?.diff;
  }

  /** Adds or replaces a diff, and drops the least recently used ones that exceed the limit. */
  set(key: string, diff: UnfinishedDiff): void {
    const before = this.kept.get(key);
    const bytes = before?.diff.changes === diff.changes ? before.bytes : estimateBytes(key, diff);
    this.delete(key);
    this.dropWhile(() => this.bytes + bytes > this.maxBytes);
    this.kept.set(key, { diff, bytes, usedMs: this.clock.monotonicMs() });
    this.bytes += bytes;
  }

  delete(key: string): void {
    this.bytes -= this.kept.get(key)?.bytes ?? 0;
    this.kept.delete(key);
  }

  /** Drops the diffs that their callers have abandoned. Must be called periodically. */
  expire(): void {
    const nowMs = this.clock.monotonicMs();
    this.dropWhile(({ usedMs }) => nowMs - usedMs >= MAX_IDLE_MS);
  }

  private dropWhile(mustDrop: (oldest: Kept) => boolean): void {
    for (const [key, oldest] of this.kept) {
      if (!mustDrop(oldest)) return;
      this.delete(key);
    }
  }
}

function estimateBytes(key: string, { changes, passedScans, nextCursor }: UnfinishedDiff): number {
  let bytes = DIFF_BYTES + 2 * (key.length + passedScans.length + nextCursor.length);
  for (const { path, created, deleted } of changes) {
    bytes += CHANGE_BYTES + pathBytes(path);
    for (const { name } of created) bytes += ENTRY_BYTES + 2 * name.length;
    for (const { name, target = [] } of deleted) bytes += ENTRY_BYTES + 2 * name.length + pathBytes(target);
  }
  return bytes;
}

/** A path shares all names but the last with the path of its parent. */
function pathBytes(path: readonly string[]): number {
  return 8 * path.length + 2 * (path.at(-1)?.length ?? 0);
}
