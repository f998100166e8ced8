import { FailureError } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { failure } from '@rfs/protocol/exceptions';

export const LOST_FOUND_DIRECTORY = '/lost+found';
/** The owner may list and fill a directory. */
const OWNER_ALL = 0o700;

/** The file system client that copies the readable blocks of a damaged file. Its methods reject with the reason. */
interface RescueFileSystem {
  getFileInfo(path: string): Promise<{ readonly kind: string; readonly isEncrypted?: boolean } | undefined>;
  mkdirs(path: string, mode?: number): Promise<boolean>;
  open(path: string): Promise<{ stream(position: number, lengthBytes: number): AsyncIterable<Uint8Array> }>;
  create(path: string, options: { readonly overwrite: boolean; readonly syncBlocks: boolean }): Promise<RescueOutput>;
  rename2(from: string, to: string): Promise<void>;
  delete(path: string, recursive: boolean): Promise<boolean>;
}

interface RescueOutput {
  write(bytes: Uint8Array): Promise<unknown>;
  close(): Promise<unknown>;
}

/** A block of a file that has lost blocks. */
export interface LossyBlock {
  readonly offsetBytes: number;
  readonly lengthBytes: number;
  /**
   * True if a replica is known, even a corrupt one. For a block group, true if enough internal blocks are known to read
   * it.
   */
  readonly known: boolean;
}

/** A file that has lost blocks. */
export interface LossyFile {
  readonly path: string;
  /**
   * The permission of the file. Its directory in /lost+found gets the same permission, plus full access for the owner.
   */
  readonly mode: number;
  readonly blocks: readonly LossyBlock[];
}

/** The clients that copy a file, and where they log. */
interface SalvageClients {
  /** A superuser's client, which creates /lost+found. */
  readonly superuser: RescueFileSystem;
  /** The client of the user who requested the copy. It reads and writes all data. */
  readonly caller: RescueFileSystem;
  readonly log: Logger;
}

/**
 * Saves the readable blocks of a file under /lost+found, as `hdfs fsck -move` does. The blocks of /a/b become the files
 * /lost+found/a/b/0, 1 and so on, one for each run of blocks that could be read (NamenodeFsck.copyBlocksToLostFound).
 * They are synced, because the original is usually deleted next. Resolves to false when a block could not be read; the
 * log contains the reason. Rejects when no copy was made.
 */
export async function copyToLostFound(file: LossyFile, { superuser, caller, log }: SalvageClients): Promise<boolean> {
  const { path } = file;
  const target = LOST_FOUND_DIRECTORY + path;
  await prepare(superuser);
  if ((await superuser.getFileInfo(target)) !== undefined) {
    log.warn('the remains of a file are not copied, because older ones exist', { path, target });
    return true;
  }
  // An interrupted copy must not be mistaken for a complete one.
  const unfinished = `${target}._COPYING_`;
  if ((await caller.getFileInfo(unfinished)) !== undefined) await caller.delete(unfinished, true);
  await caller.mkdirs(unfinished, file.mode | OWNER_ALL);
  const whole = await copy(caller, file, unfinished, log);
  await caller.rename2(unfinished, target);
  log.info('copied the remains of a file', { path, target, whole });
  return whole;
}

/** Copies block after block. A block that cannot be read, or has no known replica, ends the current run. */
async function copy(
  files: RescueFileSystem,
  { path, blocks }: LossyFile,
  target: string,
  log: Logger,
): Promise<boolean> {
  // The copied data leaves its encryption zone, so it must stay encrypted.
  const isEncrypted = (await files.getFileInfo(path))?.isEncrypted === true;
  const file = await files.open(isEncrypted ? `/.reserved/raw${path}` : path);
  let out: RescueOutput | undefined;
  let rows = 0;
  let whole = true;
  for (const { offsetBytes, lengthBytes, known } of blocks) {
    if (known) {
      out ??= await files.create(`${target}/${rows++}`, { overwrite: true, syncBlocks: true });
      try {
        for await (const piece of file.stream(offsetBytes, lengthBytes)) await out.write(piece);
        continue;
      } catch (error) {
        whole = false;
        log.error('a block of a file cannot be copied', { path, target, offsetBytes, error });
      }
    }
    await out?.close();
    out = undefined;
  }
  await out?.close();
  return whole;
}

async function prepare(superuser: RescueFileSystem): Promise<void> {
  const found = await superuser.getFileInfo(LOST_FOUND_DIRECTORY);
  if (found === undefined) await superuser.mkdirs(LOST_FOUND_DIRECTORY);
  else if (found.kind !== 'directory') {
    throw new FailureError(failure('IOException', `${LOST_FOUND_DIRECTORY} is not a directory. Rename it`));
  }
}
