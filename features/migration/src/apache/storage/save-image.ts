import { closeSync, fsyncSync, openSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { makeDurableDirectory, nodeDisk, writePrivateFile } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import { formatProperties } from '@rfs/base/java-text';
import { fsImageFileName } from '../image/index.js';
import { type ApacheStorageLocations, openApacheStorage } from './directories.js';
import { checkJournalNodesRespond } from './fencing.js';
import type { ApacheEnv, JournalCallerIdentity } from './journal-node.js';
import { JournalQuorumClient } from './quorum.js';
import {
  type ApacheVersionFile,
  NAME_NODE_STORAGE_TYPE,
  readVersionFile,
  readVersionFileEntries,
  versionFilePath,
} from './version-file.js';

/** The file system identity and the layout version of an image. */
export type ImageStorageInfo = Omit<ApacheVersionFile, 'isFenced'>;

const OWNER_ONLY = 0o600;
const USE_FIRST_EXPORT = `Start Apache's namenode where the export ran, and run "hdfs namenode -bootstrapStandby -force" on the others`;

/**
 * Throws StartRefused if an image with this txid would hide another file system or newer changes of the same one, or if
 * a journal node that must be unfenced afterwards does not respond.
 */
export async function checkMaySaveImage(
  locations: ApacheStorageLocations,
  owner: Pick<ImageStorageInfo, 'clusterId' | 'blockPoolId'>,
  txid: number,
  env: ApacheEnv,
): Promise<void> {
  const versions = await Promise.all(locations.directories.map(readVersionFile));
  if (versions.every((version) => version === undefined)) return;
  const storage = await openApacheStorage(locations.config);
  const { version, seenTxid, imageDirectories } = storage;
  const place = imageDirectories.join(', ');
  if (version.clusterId !== owner.clusterId || version.blockPoolId !== owner.blockPoolId) {
    throw new StartRefused(
      `${place} has the image of another file system, ${version.clusterId}. Move its "current" away`,
    );
  }
  if (seenTxid <= txid) return checkJournalNodesRespond(storage, env);
  throw new StartRefused(
    `Apache has reached transaction ${seenTxid} in ${place}, but the state of rfs ends at ${txid}. An export would undo ` +
      "Apache's changes. If Apache has run since an export, just start it again",
  );
}

/**
 * Throws StartRefused if the shared edits of a migrated cluster show that it was exported before. The name directories
 * of the other namenodes do not show that. Before a first export, it also throws if their fence cannot be undone.
 * @param mayRepeat accepts an earlier export, unless the journal nodes have transactions after `txid`
 */
export async function checkNotAlreadyExported(
  owner: JournalCallerIdentity,
  txid: number,
  env: ApacheEnv,
  mayRepeat: boolean,
): Promise<void> {
  const { journal, sharedDirectory } = owner;
  if (journal !== undefined) {
    const quorum = new JournalQuorumClient(journal, owner, env);
    if (await quorum.isFenced('all')) return mayRepeat ? undefined : quorum.checkCanUnfence();
    if (await quorum.hasEditsAfter(txid))
      throw new StartRefused(
        `Apache has run since an export: its journal nodes have transactions after ${txid}, where the state of rfs ends. ${USE_FIRST_EXPORT}`,
      );
  } else if (sharedDirectory === undefined || (await readVersionFile(sharedDirectory))?.isFenced !== false) return;
  if (mayRepeat) return;
  throw new StartRefused(
    `Apache's shared edits are no longer fenced, so this file system has been exported already. ${USE_FIRST_EXPORT}. ` +
      'If that image is lost or outdated, add --force',
  );
}

/**
 * Makes a new image the one from which Apache starts. Directories that are not formatted get their VERSION, and fenced ones
 * stay fenced. Earlier images and edits stay, but Apache does not fall back to them, because they do not reach `seen_txid`.
 * It can be repeated after any failure.
 * @param write appends the image to these open files, and returns its MD5
 */
export async function saveImage<Written extends { readonly md5: string }>(
  { imageDirectories, directories }: ApacheStorageLocations,
  owner: ImageStorageInfo,
  txid: number,
  write: (files: readonly number[]) => Written,
): Promise<Written & { readonly paths: readonly string[] }> {
  for (const directory of directories) makeDurableDirectory(nodeDisk, join(directory, 'current'));
  const name = fsImageFileName(txid);
  const paths = imageDirectories.map((directory) => join(directory, 'current', name));
  const written = writeWhole(paths, write);
  for (const path of paths) writePrivateFile(`${path}.md5`, `${written.md5} *${name}\n`);
  for (const directory of directories) writePrivateFile(join(directory, 'current', 'seen_txid'), `${txid}\n`);
  for (const directory of directories) {
    const entries = {
      namespaceID: `${owner.namespaceId}`,
      clusterID: owner.clusterId,
      cTime: `${owner.cTime}`,
      storageType: (await readVersionFileEntries(directory))?.get('storageType') ?? NAME_NODE_STORAGE_TYPE,
      blockpoolID: owner.blockPoolId,
      layoutVersion: `${owner.layoutVersion}`,
    };
    writePrivateFile(versionFilePath(directory), formatProperties(new Map(Object.entries(entries)), 'rfs'));
  }
  return { ...written, paths };
}

/** Writes temporary files, and renames them into place once they are complete and durable. */
function writeWhole<Written>(paths: readonly string[], write: (files: readonly number[]) => Written): Written {
  // Apache's name for an image that is being written.
  const unfinished = (path: string): string => join(dirname(path), 'fsimage.ckpt');
  const files: number[] = [];
  try {
    for (const path of paths) files.push(openSync(unfinished(path), 'w', OWNER_ONLY));
    const written = write(files);
    for (const file of files) fsyncSync(file);
    for (const path of paths) renameSync(unfinished(path), path);
    return written;
  } finally {
    for (const file of files) closeSync(file);
    for (const path of paths) rmSync(unfinished(path), { force: true });
  }
}
