import type { TrashFileSystem } from './move-to-trash.js';

/** A trash checkpoint, and a path in it. In an encryption zone or a snapshottable directory, a user name follows `.Trash`. */
const IN_CHECKPOINT = /^(.*?\/\.Trash(?:\/[^/]+)??\/(?:Current|\d{10,12}(?:-\d+)?))\/(.+)$/s;
/** The time in ms that `moveToTrash` appends to a name that is in use. */
const APPENDED_TIME = /(?<=.)\d{13}$/s;

/** A name without the time that a move to the trash may have appended. */
export function withoutTrashTime(name: string): string {
  return name.replace(APPENDED_TIME, '');
}

/** True for an entry at any depth below `Current` or another checkpoint of a trash. */
export function isInTrashCheckpoint(path: string): boolean {
  return IN_CHECKPOINT.test(path);
}

/**
 * The path from which an entry was moved to the trash; undefined for a path outside the trash. Users also end names with
 * a time, so a time is removed only if the trash has the entry whose name was in use.
 */
export async function originalPathOf(
  files: Pick<TrashFileSystem, 'status'>,
  path: string,
): Promise<string | undefined> {
  const [, checkpoint, inside] = IN_CHECKPOINT.exec(path) ?? [];
  if (checkpoint === undefined || inside === undefined) return undefined;
  let [directory, original] = [checkpoint, ''];
  for (const name of inside.split('/')) {
    const plain = withoutTrashTime(name);
    const wasInUse = plain !== name && (await files.status(`${directory}/${plain}`)) !== undefined;
    original += `/${wasInUse ? plain : name}`;
    directory += `/${name}`;
  }
  return original;
}
