import { ByteReader, ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import { crc32c } from '@rfs/base/checksum';
import type { Disk } from '@rfs/base/env';
import { NewerRelease, StartRefused } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import { decodeMembership, encodeMembership, type RaftSnapshotMeta } from '../raft/index.js';

/** The last state that was received from another member. The next start uses it. */
export interface InstalledSnapshotRecord {
  readonly mark: RaftSnapshotMeta;
  /** The name of its directory, which is in the node's own directory. */
  readonly name: string;
}

type Done = (error: Error | null) => void;

const MAGIC = 0x52465349; // "RFSI"
const VERSION = 1;
const FILE = 'installed-state';
const MADE = 'installed-state.new';
/** Prefix of the directories with states from other members. */
const PREFIX = 'state-';
const REMOVED = `${PREFIX}removed-`;

/** The directory of the node's own state, in the node's directory. */
const OWN = 'store';

/** The directory of the state that a start uses, in the node's directory. */
export function currentStateDirectory(installed: InstalledSnapshotRecord | undefined): string {
  return installed?.name ?? OWN;
}

/** The directory name for a state that ends at `index` and that the other member identifies by `id`. */
export function stateDirectoryName(index: LogIndex, id: number): string {
  return `${PREFIX}${index}-${id}`;
}

/**
 * A directory name for a state that is being removed; `n` counts these in this process. After a crash it is removed
 * like any other unused state.
 */
export function removedStateDirectoryName(n: number): string {
  return `${REMOVED}${n}`;
}

/**
 * Reads which state a start must use. Undefined for a node that only has its own state. Throws if the file is corrupt.
 */
export function readInstalledSnapshotRecord(disk: Disk, directory: string): InstalledSnapshotRecord | undefined {
  const path = `${directory}/${FILE}`;
  if (!disk.exists(path)) return undefined;
  const file = disk.open(path);
  const bytes = Buffer.alloc(file.size());
  file.readSync(bytes, 0);
  file.close();
  try {
    return decode(bytes, path);
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    throw new StartRefused(
      `${path} is damaged: ${error.message}. If another namenode is healthy, empty this name directory, except for its cluster-secret. Otherwise use "rfs restore FILE"`,
    );
  }
}

/** Makes the record for `commitInstalledSnapshotRecord` durable. The next start still uses the old state, also after an error. */
export function prepareInstalledSnapshotRecord(
  disk: Disk,
  directory: string,
  installed: InstalledSnapshotRecord,
  done: Done,
): void {
  attempt(done, () => {
    const file = disk.open(`${directory}/${MADE}`);
    const end = (error: Error | null): void => {
      file.close();
      done(error);
    };
    // The file has content only after a crash. Truncating it blocks the event loop, so it is done only when needed.
    if (file.size() > 0) file.truncateSync(0);
    file.write([encode(installed)], 0, (error) => {
      if (error === null) file.sync(end);
      else end(error);
    });
  });
}

/**
 * After `done(null)` the next start uses the prepared state. After a power loss before that, it may use either one.
 * After an error it is unknown which state the next start would use, so the node must stop.
 */
export function commitInstalledSnapshotRecord(disk: Disk, directory: string, done: Done): void {
  attempt(done, () => {
    disk.rename(`${directory}/${MADE}`, `${directory}/${FILE}`);
    disk.syncDirectory(directory, done);
  });
}

/** Removes the record if there is one, so that the next start uses only the node's own state. */
export function removeInstalledSnapshotRecord(disk: Disk, directory: string): void {
  if (!disk.exists(`${directory}/${FILE}`)) return;
  disk.removeSync(`${directory}/${FILE}`);
  disk.syncDirectorySync(directory);
}

/** Directories of unused states: those of interrupted transfers, and those that newer states have replaced. */
export function findStaleStateDirectories(
  disk: Disk,
  directory: string,
  installed: InstalledSnapshotRecord | undefined,
): string[] {
  return disk
    .list(directory)
    .filter((name) => (name.startsWith(PREFIX) || name === OWN) && name !== currentStateDirectory(installed))
    .map((name) => `${directory}/${name}`);
}

function attempt(done: Done, action: () => void): void {
  try {
    action();
  } catch (error) {
    done(error as Error);
  }
}

function encode({ mark, name }: InstalledSnapshotRecord): Uint8Array {
  const writer = new ByteWriter(256);
  const membership = encodeMembership(mark.membership);
  writer.uint32(MAGIC);
  writer.uint32(VERSION);
  writer.int64(mark.index);
  writer.int64(mark.term);
  writer.uint32(membership.length);
  writer.bytes(membership);
  writer.string(name);
  writer.uint32(crc32c(writer.written()));
  return writer.copy();
}

function decode(bytes: Uint8Array, path: string): InstalledSnapshotRecord {
  const reader = new ByteReader(bytes);
  if (reader.uint32() !== MAGIC) throw new MalformedBytes('it does not start with the expected bytes');
  const version = reader.uint32();
  if (version > VERSION) throw new NewerRelease(`The file ${path} has version ${version}`, VERSION);
  const index = reader.int64() as LogIndex;
  const term = reader.int64() as Term;
  const membership = decodeMembership(Uint8Array.from(reader.bytes(reader.uint32())));
  const name = reader.utf8(reader.varint32());
  const covered = reader.offset;
  if (reader.uint32() !== crc32c(bytes.subarray(0, covered))) throw new MalformedBytes('its checksum is wrong');
  return { mark: { index, term, membership }, name };
}
