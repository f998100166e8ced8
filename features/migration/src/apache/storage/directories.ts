import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type Address, parseAddress } from '@rfs/base/address';
import { pushAll } from '@rfs/base/collections';
import { type Config, namenodeOptions as options, types } from '@rfs/base/config';
import { catchFileNotFound, readTextIfExists } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import { parseCounter } from '@rfs/base/ids';
import { NEWEST_LAYOUT_VERSION, OLDEST_LAYOUT_VERSION } from '@rfs/protocol/layout-versions';
import { type ApacheVersionFile, readVersionFile, versionFilePath } from './version-file.js';

/** DFS_JOURNALNODE_RPC_PORT_DEFAULT */
const JOURNAL_NODE_PORT = 8485;
const MAX_TEXT_BYTES = 4096;
/** Large pieces keep the cost of reading low. */
export const READ_CHUNK_BYTES = 1 << 20;

/** The journal that Apache's namenodes share on journal nodes (QuorumJournalManager). */
export interface QuorumJournal {
  readonly id: string;
  readonly nodes: readonly Address[];
}

/** What the configuration says about Apache's namenode on this machine. No path has the `current` at its end. */
export interface ApacheStorageLocations {
  readonly config: Config;
  readonly imageDirectories: readonly string[];
  /** Without the shared one. */
  readonly editsDirectories: readonly string[];
  /** Shared edits on NFS. */
  readonly sharedDirectory: string | undefined;
  readonly journal: QuorumJournal | undefined;
  /** All of the directories above, each once. */
  readonly directories: readonly string[];
}

export interface ApacheImage {
  readonly path: string;
  /** The last transaction that it contains. */
  readonly txid: number;
}

/** The storage of one namenode of Apache, as it was when it was opened. */
export interface ApacheStorage extends ApacheStorageLocations {
  /** The contents of VERSION. The storage counts as fenced if any directory is fenced. */
  readonly version: ApacheVersionFile;
  /** The newest first. They are not verified. */
  readonly images: readonly ApacheImage[];
  /** The namenode has reached at least this transaction. */
  readonly seenTxid: number;
}

/** @param config with the scope of this namenode, so that keys with its suffixes apply. Throws StartRefused. */
export function apacheStorageLocationsOf(config: Config): ApacheStorageLocations {
  const imageDirectories = config.get(options.nameDirs).map(({ path }) => path);
  const editsDirectories = config.get(options.editsDirs)?.map(({ path }) => path) ?? imageDirectories;
  const shared = config.get(options.sharedEdits);
  const journal = shared === undefined ? undefined : quorumJournalOf(shared);
  const [directory, ...more] = (shared && !journal && types.directoryListSetting().parse(shared)) || [];
  if (shared !== undefined && journal === undefined && (directory === undefined || more.length > 0)) {
    throw new StartRefused(`${options.sharedEdits.key} is ${shared}. Expected one directory or a qjournal:// URI`);
  }
  const directories = [...new Set([...imageDirectories, ...editsDirectories, ...(directory ? [directory.path] : [])])];
  return { config, imageDirectories, editsDirectories, sharedDirectory: directory?.path, journal, directories };
}

function quorumJournalOf(uri: string): QuorumJournal | undefined {
  const [, authority, id] = /^qjournal:\/\/([^/]+)\/([^/.][^/]*)$/.exec(uri) ?? [];
  const nodes = authority?.split(';').map((node) => parseAddress(node.trim(), JOURNAL_NODE_PORT));
  return id !== undefined && nodes?.every((node) => node !== undefined) ? { id, nodes } : undefined;
}

/** Reads the small files of all directories, and changes nothing. Throws StartRefused. */
export async function openApacheStorage(config: Config): Promise<ApacheStorage> {
  const locations = apacheStorageLocationsOf(config);
  const images: ApacheImage[] = [];
  let common: ApacheVersionFile | undefined;
  let seenTxid = 0;
  for (const directory of locations.directories) {
    const version = await readVersionFile(directory);
    if (version === undefined && directory === locations.sharedDirectory) {
      throw new StartRefused(`${versionFilePath(directory)} does not exist. Mount the directory of the shared edits`);
    }
    // Apache formats a directory that was added to the configuration at its next start.
    if (version === undefined) continue;
    checkSame(common ?? version, version, directory);
    common = { ...version, isFenced: version.isFenced || common?.isFenced === true };
    seenTxid = Math.max(seenTxid, await seenTxidOf(directory));
    if (locations.imageDirectories.includes(directory)) pushAll(images, await imagesIn(directory));
  }
  images.sort((a, b) => b.txid - a.txid);
  if (common === undefined || images[0] === undefined) {
    throw new StartRefused(
      `${locations.imageDirectories.join(', ')} has no current/VERSION with an fsimage. Run this on the machine of ` +
        "Apache's namenode, with its HADOOP_CONF_DIR",
    );
  }
  return { ...locations, version: common, images, seenTxid: Math.max(seenTxid, images[0].txid) };
}

/** What Apache keeps beside `current` from `namenode -upgrade` until the upgrade is finalized or rolled back (Storage). */
const UPGRADE_DIRECTORIES = ['previous', 'previous.tmp', 'finalized.tmp', 'removed.tmp'];

/**
 * Throws StartRefused unless the file system has a supported layout and no unfinalized upgrade. During such an upgrade Apache's
 * datanodes have no trash, and `-rollback` deletes every replica that was written since it began (BlockPoolSliceStorage).
 */
export async function checkMigratable({ directories, version }: ApacheStorage): Promise<void> {
  const { layoutVersion } = version;
  if (layoutVersion > OLDEST_LAYOUT_VERSION || layoutVersion < NEWEST_LAYOUT_VERSION)
    throw new StartRefused(`the file system has layout ${layoutVersion}, but rfs migrates only from Hadoop 2.7 to 3.5`);
  const found: string[] = [];
  for (const directory of directories) {
    const names = await catchFileNotFound(readdir(directory), []);
    for (const name of names) if (UPGRADE_DIRECTORIES.includes(name)) found.push(join(directory, name));
  }
  if (found.length === 0) return;
  throw new StartRefused(
    `an upgrade of Apache HDFS was not finalized (${found.join(', ')}), so its datanodes would not keep deleted replicas ` +
      'during the trial. While Apache runs, finalize it: hdfs dfsadmin -finalizeUpgrade',
  );
}

/** Apache keeps this image from the start of a rolling upgrade to its end (FSImage.hasRollbackFSImage). */
export async function hasRollbackImage({ imageDirectories }: ApacheStorageLocations): Promise<boolean> {
  const found = await Promise.all(
    imageDirectories.map((directory) => findStorageFiles(directory, /^fsimage_rollback_(\d+)$/)),
  );
  return found.flat().length > 0;
}

function checkSame(first: ApacheVersionFile, other: ApacheVersionFile, directory: string): void {
  const keys = ['namespaceId', 'clusterId', 'blockPoolId', 'cTime'] as const;
  const key = keys.find((each) => first[each] !== other[each]);
  if (key === undefined) return;
  throw new StartRefused(
    `${versionFilePath(directory)} has the ${key} ${other[key]}, but another directory has ${first[key]}. Remove the ` +
      'directory of the other file system from the configuration',
  );
}

/** Without this file, the loss of the newest edits could not be detected. */
export async function seenTxidOf(directory: string): Promise<number> {
  const path = join(directory, 'current', 'seen_txid');
  const text = (await readTextIfExists(path, MAX_TEXT_BYTES))?.trim();
  const txid = parseCounter(text ?? '');
  if (txid !== undefined) return txid;
  throw new StartRefused(
    `${path} ${text === undefined ? 'does not exist' : 'has no transaction id'}, so it is unknown whether edits are ` +
      'missing. Copy it from another name directory, or let Apache write it: hdfs dfsadmin -rollEdits',
  );
}

/** The paths in `current` whose names match `pattern`, with the numbers in its groups. */
export async function findStorageFiles(
  directory: string,
  pattern: RegExp,
): Promise<{ path: string; numbers: number[] }[]> {
  const current = join(directory, 'current');
  return (await catchFileNotFound(readdir(current), [])).flatMap((name) => {
    const numbers = pattern.exec(name)?.slice(1).map(Number);
    return numbers === undefined ? [] : [{ path: join(current, name), numbers }];
  });
}

async function imagesIn(directory: string): Promise<ApacheImage[]> {
  const found = await findStorageFiles(directory, /^fsimage_(\d+)$/);
  return found.map(({ path, numbers }) => ({ path, txid: numbers[0] as number }));
}

/** The first copy of the newest image that has the MD5 in the file beside it. Reads it all. Throws StartRefused. */
export async function newestImage({ images }: ApacheStorage): Promise<ApacheImage> {
  const problems: string[] = [];
  for (const image of images.filter(({ txid }) => txid === images[0]?.txid)) {
    const problem = await md5Problem(image.path);
    if (problem === undefined) return image;
    problems.push(problem);
  }
  throw new StartRefused(
    `${problems.join('; ')}. Copy the image from another namenode, or move it away, so that the previous image is used`,
  );
}

async function md5Problem(path: string): Promise<string | undefined> {
  const expected = /^[0-9a-f]{32}/.exec((await readTextIfExists(`${path}.md5`, MAX_TEXT_BYTES)) ?? '')?.[0];
  if (expected === undefined) return `${path}.md5 does not exist or has no checksum`;
  const hash = createHash('md5');
  for await (const piece of createReadStream(path, { highWaterMark: READ_CHUNK_BYTES })) hash.update(piece);
  const found = hash.digest('hex');
  return found === expected ? undefined : `${path} is damaged or truncated: its MD5 is ${found}, not ${expected}`;
}
