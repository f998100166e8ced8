import { compareUtf8 } from '@rfs/base/bytes';
import { binarySearchFirst } from '@rfs/base/collections';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type {
  SnapshotDiffReportCursorProto,
  SnapshotDiffReportEntryProto,
  SnapshotDiffReportListingEntryProto,
  SnapshotDiffReportListingProto,
} from '@rfs/protocol/messages';
import type { DiffModifiedEntry } from '../../namespace/index.js';
import { compareDiffPaths } from '../../namespace/index.js';

/** The changes between two states of a directory. */
export interface SnapshotDiff {
  readonly root: string;
  readonly changes: readonly DiffModifiedEntry[];
  readonly forwards: boolean;
  /** True if one side is the current state, so that the changes can differ from page to page. */
  readonly hasCurrentState: boolean;
}

type Names = readonly string[];

const bytesOf = (path: Names): Uint8Array => Buffer.from(path.join('/'));

/** The maximum bytes of paths in an unpaged response. It is encoded synchronously, while all other calls wait. */
export const MAX_UNPAGED_DIFF_BYTES = 32 * 2 ** 20;
/** The overhead counted for each entry in addition to its paths. */
const ENTRY_BYTES = 32;

/** The whole snapshot diff as one list (SnapshotDiffInfo.generateReport), or an IOException if that is too large. */
export function snapshotDiffReportEntries(diff: SnapshotDiff): SnapshotDiffReportEntryProto[] | Failure {
  const entries: SnapshotDiffReportEntryProto[] = [];
  let bytes = 0;
  for (const [modificationLabel, path, target] of linesOf(diff)) {
    const fullpath = Buffer.from(path);
    const targetPath = target === undefined ? undefined : Buffer.from(target);
    bytes += ENTRY_BYTES + fullpath.length + (targetPath?.length ?? 0);
    if (bytes > MAX_UNPAGED_DIFF_BYTES) {
      return failure(
        'IOException',
        `The snapshot diff of ${diff.root} has more than ${MAX_UNPAGED_DIFF_BYTES} bytes. Compare a subdirectory, or read ` +
          'it in pages with getSnapshotDiffReportListing, as "hdfs snapshotDiff" does for two snapshots.',
      );
    }
    entries.push({ fullpath, modificationLabel, targetPath });
  }
  return entries;
}

function* linesOf({ changes, forwards }: SnapshotDiff): Generator<[label: string, path: string, target?: string]> {
  for (const { path, created, deleted } of changes) {
    const text = path.join('/');
    const prefix = path.length === 0 ? '' : `${text}/`;
    yield ['M', text];
    for (const { name, moved } of created) if (!moved) yield [forwards ? '+' : '-', prefix + name];
    for (const { name, target } of deleted) {
      const source = prefix + name;
      if (target === undefined) yield [forwards ? '-' : '+', source];
      else if (forwards) yield ['R', source, target.join('/')];
      else yield ['R', target.join('/'), source];
    }
  }
}

/** The cursor of the first page, and also the cursor after the last page. */
const ENDS: SnapshotDiffReportCursorProto = { startPath: new Uint8Array(0), index: -1 };

/** True for the cursor of a page after which no other follows. */
export function isEndCursor({ startPath, index }: SnapshotDiffReportCursorProto): boolean {
  return startPath.length === 0 && index === ENDS.index;
}

/** Matches the path in a cursor, and the entry that may follow it. No path contains `//`. */
const NAMED_ENTRY = /^(.*)\/\/(created|deleted)\/(.+)$/s;

/** An index in the changes, and one in the entries of that change, with the created ones first; -1 is the change itself. */
interface Position {
  readonly change: number;
  readonly index: number;
}

/**
 * As in HDFS (SnapshotDiffListingInfo), a cursor has the path of a change and an index. Entries can appear in a diff with
 * the current state or leave it, which shifts the indexes. So the cursor of such a diff also names the entry.
 */
function cursorAt(
  { changes, hasCurrentState }: SnapshotDiff,
  { change, index }: Position,
): SnapshotDiffReportCursorProto {
  const { path, created, deleted } = changes[change] as DiffModifiedEntry;
  if (!hasCurrentState || index < 0) return { startPath: bytesOf(path), index };
  const entry =
    index < created.length ? `created/${created[index]?.name}` : `deleted/${deleted[index - created.length]?.name}`;
  return { startPath: Buffer.from(`${path.join('/')}//${entry}`), index };
}

/** Finds the position of a cursor. If its entry has left a diff with the current state, this is the next entry. */
function positionOf(
  { changes, hasCurrentState }: SnapshotDiff,
  cursor: SnapshotDiffReportCursorProto,
): Position | Failure {
  if (isEndCursor(cursor)) return { change: 0, index: -1 };
  const text = Buffer.from(cursor.startPath).toString('utf8');
  const [, start = text, list, entry] = NAMED_ENTRY.exec(text) ?? [];
  const names = start === '' ? [] : start.split('/');
  const change = binarySearchFirst(changes, ({ path }) => compareDiffPaths(path, names) >= 0);
  const found = changes[change];
  const known = found !== undefined && compareDiffPaths(found.path, names) === 0 ? found : undefined;
  if (hasCurrentState && (entry !== undefined || cursor.index < 0)) {
    if (known === undefined || entry === undefined) return { change, index: -1 };
    const isReached = ({ name }: { name: string }): boolean => compareUtf8(name, entry) >= 0;
    const index =
      list === 'created'
        ? binarySearchFirst(known.created, isReached)
        : known.created.length + binarySearchFirst(known.deleted, isReached);
    return { change, index };
  }
  if (known !== undefined && cursor.index < known.created.length + known.deleted.length) {
    return { change, index: cursor.index };
  }
  // HDFS responds with a last page or skips entries, so that an incomplete diff looks complete.
  return failure(
    'SnapshotException',
    'The cursor is not in this snapshot diff. Read the diff again from its first page.',
  );
}

/** Returns a page with at most `limit` entries, starting at the cursor. */
export function snapshotDiffReportPage(
  diff: SnapshotDiff,
  cursor: SnapshotDiffReportCursorProto = ENDS,
  limit = Number.POSITIVE_INFINITY,
): SnapshotDiffReportListingProto | Failure {
  const { changes, forwards } = diff;
  const start = positionOf(diff, cursor);
  if (isFailure(start)) return start;
  const page = new Page(limit);
  let { index } = start;
  let next = ENDS;
  for (let at = start.change; at < changes.length; at++) {
    const stopped = page.add(changes[at] as DiffModifiedEntry, index);
    if (stopped !== undefined) {
      next = cursorAt(diff, { change: at, index: stopped });
      break;
    }
    index = -1;
  }
  const { modifiedEntries, createdEntries, deletedEntries } = page;
  return { modifiedEntries, createdEntries, deletedEntries, isFromEarlier: forwards, cursor: next };
}

class Page {
  readonly modifiedEntries: SnapshotDiffReportListingEntryProto[] = [];
  readonly createdEntries: SnapshotDiffReportListingEntryProto[] = [];
  readonly deletedEntries: SnapshotDiffReportListingEntryProto[] = [];
  private left: number;

  constructor(limit: number) {
    this.left = limit;
  }

  /** Adds as many entries as fit. Returns the position where it stopped, or undefined. */
  add({ id, path, isDirectory, created, deleted }: DiffModifiedEntry, from: number): number | undefined {
    if (from < 0) {
      if (this.left-- <= 0) return -1;
      this.modifiedEntries.push(entry(id, id, path, isDirectory));
    }
    for (let at = Math.max(from, 0); at < created.length + deleted.length; at++) {
      if (this.left-- <= 0) return at;
      const made = created[at];
      const gone = deleted[at - created.length];
      if (made !== undefined) this.createdEntries.push(entry(id, made.id, [...path, made.name], made.moved));
      else if (gone !== undefined) {
        this.deletedEntries.push(entry(id, gone.id, [...path, gone.name], gone.target !== undefined, gone.target));
      }
    }
    return undefined;
  }
}

function entry(
  dirId: number,
  fileId: number,
  path: Names,
  isReference: boolean,
  target: Names = [],
): SnapshotDiffReportListingEntryProto {
  return { fullpath: bytesOf(path), dirId, isReference, targetPath: bytesOf(target), fileId };
}
