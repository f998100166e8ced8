import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Random } from '@rfs/base/env';
import type { PowerLossModel } from './power-loss-model.js';
import { RecordedDirectory } from './recorded-directory.js';
import type { RecordedDisk } from './recorded-disk.js';
import { RecordedFile } from './recorded-file.js';

/** Writes what power loss may leave of a disk to the new directory `path`. */
export function writeCrashImage(
  path: string,
  directory: RecordedDirectory,
  random: Random,
  survival: PowerLossModel,
): void {
  mkdirSync(path);
  for (const [name, node] of directory.afterPowerLoss(random, survival)) {
    const below = join(path, name);
    if (node instanceof RecordedFile) writeFileSync(below, node.afterPowerLoss(random, survival));
    else writeCrashImage(below, node, random, survival);
  }
}

/** Gives an empty `directory` the content of the real directory `path`, all of it durable. */
export function loadDurableImage(path: string, directory: RecordedDirectory): void {
  for (const entry of readdirSync(path, { withFileTypes: true })) {
    const node = entry.isDirectory() ? new RecordedDirectory() : new RecordedFile();
    if (node instanceof RecordedFile) node.write(0, readFileSync(join(path, entry.name)));
    else loadDurableImage(join(path, entry.name), node);
    node.synced(node.position);
    directory.add(entry.name, node);
  }
  directory.synced(directory.position);
}

/**
 * LMDB writes to this file through mapped memory, which is not recorded. It creates the file again each time that it
 * opens the database.
 */
const UNRECORDED = 'lock.mdb';

/** Differences between the end of the record and the real directory. If there are any, the record is incomplete. */
export function diffRecordedDirectory(path: string, directory: RecordedDirectory): string[] {
  const wrong: string[] = [];
  const names = directory.current();
  for (const name of readdirSync(path)) if (!names.has(name)) wrong.push(`${join(path, name)} is not in the record`);
  for (const [name, node] of names) {
    const below = join(path, name);
    if (!(node instanceof RecordedFile)) wrong.push(...diffRecordedDirectory(below, node));
    else if (name !== UNRECORDED && !readFileSync(below).equals(node.current())) wrong.push(`${below} differs`);
  }
  return wrong;
}

/**
 * Writes all files that were ever created under matching paths to a new directory, each with its last content. Deleted
 * files are included.
 */
export function writeAllRecordedFiles(path: string, disk: RecordedDisk, matches: (path: string) => boolean): void {
  mkdirSync(path);
  for (const [made, file] of disk.files) {
    if (matches(made)) writeFileSync(join(path, made.slice(made.lastIndexOf('/') + 1)), file.current());
  }
}
