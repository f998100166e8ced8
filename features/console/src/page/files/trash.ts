import { callWebHdfs, exists } from '../api/index.js';
import { baseName, parentOf } from '../shared/index.js';

/** A path in a user's trash. The text after `Current` or a trash checkpoint is the original path. */
const IN_TRASH = /^.*\/\.Trash\/(?:Current|\d{10,})(\/.+)$/;
const PRIVATE = '700';

/** Renames a path. Throws if HDFS returns false. */
export async function renamePath(from: string, to: string): Promise<void> {
  const { boolean } = await callWebHdfs<{ boolean: boolean }>('PUT', 'RENAME', from, { destination: to });
  if (!boolean)
    throw new Error(`Cannot rename ${from} to ${to}: the destination exists, or its parent directory is missing.`);
}

/**
 * Moves a path into its user's trash, as Hadoop's shell does (TrashPolicyDefault.moveToTrash).
 * @returns the new path in the trash
 */
export async function moveToTrash(path: string): Promise<string> {
  let target = `${await currentTrash(path)}${path}`;
  await callWebHdfs('PUT', 'MKDIRS', parentOf(target), { permission: PRIVATE });
  if (await exists(target)) target += Date.now();
  await renamePath(path, target);
  return target;
}

/** The trash directory with the user's most recent deletions; undefined if the trash is empty. */
export async function trashDirectory(): Promise<string | undefined> {
  const directory = await currentTrash('/');
  return (await exists(directory)) ? directory : undefined;
}

/** The directory to which the present user moves what is deleted at `path`. It may not exist yet. */
async function currentTrash(path: string): Promise<string> {
  const { Path: root } = await callWebHdfs<{ Path: string }>('GET', 'GETTRASHROOT', path);
  return `${root}/Current`;
}

/** The original path of an entry in the trash; undefined for a path outside the trash. */
export function trashOriginalPath(path: string): string | undefined {
  return IN_TRASH.exec(path)?.[1];
}

/** Restores an entry from the trash, and recreates its parent directory if necessary. */
export async function restoreFromTrash(path: string, to = trashOriginalPath(path)): Promise<void> {
  if (to === undefined) throw new Error(`${baseName(path)} is not in the trash.`);
  if (await exists(to)) throw new Error(`${to} already exists. Rename it first.`);
  await callWebHdfs('PUT', 'MKDIRS', parentOf(to));
  await renamePath(path, to);
}
