import { NewerRelease, StartRefused } from '@rfs/base/failure';

const VERSION = 1;

/** The last log entry of a state. */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
  /** CRC32C over the terms and data of the entries up to `index`. It distinguishes two logs with the same indexes. */
  readonly checksum: number;
}

/** The head row says which checkpoint the store holds. */
export interface RemoteCheckpointHead extends LogPosition {
  readonly clusterId: string;
  /** The number of undo rows that were written so far, and so the number of the next one. */
  readonly undoEnd: number;
  /** The row as it is stored; undefined for an empty store. */
  readonly text: string | undefined;
}

const EMPTY_HEAD: RemoteCheckpointHead = { clusterId: '', index: 0, term: 0, checksum: 0, undoEnd: 0, text: undefined };

/** The prefix of the head row while rows are being copied into a store. */
export const MIGRATING_HEAD_ROW_PREFIX = 'migrating';

export function createCheckpointHead({
  clusterId,
  index,
  term,
  checksum,
  undoEnd,
}: Omit<RemoteCheckpointHead, 'text'>): RemoteCheckpointHead & { text: string } {
  const fields = { clusterId, index, term, checksum, undoEnd };
  return { ...fields, text: JSON.stringify({ version: VERSION, ...fields }) };
}

/** Throws StartRefused or NewerRelease for a head that this program must not use. */
export function parseCheckpointHead(text: string | undefined): RemoteCheckpointHead {
  if (text === undefined) return EMPTY_HEAD;
  if (text.startsWith(MIGRATING_HEAD_ROW_PREFIX)) {
    throw new StartRefused('a migration or a restore into the remote store has not finished. Run it again');
  }
  const { version, clusterId, index, term, checksum, undoEnd } = fieldsOf(text);
  if (Number(version) > VERSION) throw new NewerRelease(`The remote store has version ${version}`, VERSION);
  if (typeof clusterId === 'string' && isCount(index) && isCount(term) && isCount(checksum) && isCount(undoEnd)) {
    return { clusterId, index, term, checksum, undoEnd, text };
  }
  throw new StartRefused('the head row of the remote store was not written by rfs. Check rfs.store');
}

function fieldsOf(text: string): Record<string, unknown> {
  try {
    return Object(JSON.parse(text));
  } catch {
    return {};
  }
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}
