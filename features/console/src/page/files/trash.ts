import { exists, hdfs } from '../api/index.js';
import { nameOf, parentOf } from '../parts/index.js';

/** A path within somebody's trash: what lies behind `Current` or a checkpoint is where it came from. */
const IN_TRASH = /^.*\/\.Trash\/(?:Current|\d{10,})(\/.+)$/;
const PRIVATE = '700';

/** Renames, and throws where HDFS only says that it did not. */
export async function move(from: string, to: string): Promise<void> {
  const { boolean } = await hdfs<{ boolean: boolean }>('PUT', 'RENAME', from, { destination: to });
  if (!boolean)
    throw new Error(`${from} could not become ${to}: something is there already, or its directory is missing.`);
}

/**
 * Moves a path into its user's trash, as Hadoop's shell does (TrashPolicyDefault.moveToTrash).
 * @returns where it lies now
 */
export async function moveToTrash(path: string): Promise<string> {
  let target = `${await currentTrash(path)}${path}`;
  await hdfs('PUT', 'MKDIRS', parentOf(target), { permission: PRIVATE });
  if (await exists(target)) target += Date.now();
  await move(path, target);
  return target;
}

/** The directory in which lies what the user deleted last; undefined when the trash is empty. */
export async function trashDirectory(): Promise<string | undefined> {
  const directory = await currentTrash('/');
  return (await exists(directory)) ? directory : undefined;
}

/** The directory to which the present user moves what is deleted at `path`. It may not exist yet. */
async function currentTrash(path: string): Promise<string> {
  const { Path: root } = await hdfs<{ Path: string }>('GET', 'GETTRASHROOT', path);
  return `${root}/Current`;
}

/** Where something in the trash came from; undefined for what is not in it. */
export function originOf(path: string): string | undefined {
  return IN_TRASH.exec(path)?.[1];
}

/** Brings something back to where it came from, and makes the directory anew when that has gone as well. */
export async function putBack(path: string, to = originOf(path)): Promise<void> {
  if (to === undefined) throw new Error(`${nameOf(path)} is not in the trash.`);
  if (await exists(to)) throw new Error(`There is something at ${to} again. Rename it first.`);
  await hdfs('PUT', 'MKDIRS', parentOf(to));
  await move(path, to);
}
