import { unreachable } from '@rfs/base/assert';
import type { BlockFile, FileOperation, FileSystem, OpenMode } from './file-system.js';

/** A step has failed, and an earlier rename could not be undone. On a full XFS file system, any rename can fail. */
export class RollbackFailed extends Error {
  override readonly name = 'RollbackFailed';
  readonly code: string | undefined;

  constructor(cause: NodeJS.ErrnoException) {
    super(`a failed move could not be undone: ${cause.message}`, { cause });
    this.code = cause.code;
  }
}

/**
 * Runs the steps in order, and returns the files that they have opened. If a step fails, its error is thrown after the
 * earlier renames have been undone and all files of the steps have been closed. Throws {@link RollbackFailed} if a
 * rename stays in effect.
 *
 * PERF: each disk request wakes two threads, which costs more than opening, closing or renaming a file.
 */
export async function runFileOperations(files: FileSystem, steps: readonly FileOperation[]): Promise<BlockFile[]> {
  if (files.inOrder !== undefined) return files.inOrder(steps);
  const opened: BlockFile[] = [];
  for (const [at, step] of steps.entries()) {
    try {
      if (step.kind === 'open') opened.push(await files.open(step.path, step.mode));
      else if (step.kind === 'close') await step.file.close();
      else if (step.kind === 'rename') await files.rename(step.from, step.to);
      else unreachable(step);
    } catch (error) {
      await rollBackFileOperations(files, steps, at, opened);
      throw error;
    }
  }
  return opened;
}

/** Cleans up after the step at `failedAt` has failed. A descriptor is released even if closing it fails (close(2)). */
export async function rollBackFileOperations(
  files: FileSystem,
  steps: readonly FileOperation[],
  failedAt: number,
  opened: readonly BlockFile[],
): Promise<void> {
  const unreached = steps.slice(failedAt + 1).flatMap((step) => (step.kind === 'close' ? [step.file] : []));
  // The caller reports the error of the step.
  await Promise.allSettled([...opened, ...unreached].map((file) => file.close()));
  for (const step of steps.slice(0, failedAt).reverse()) {
    if (step.kind !== 'rename') continue;
    await files.rename(step.to, step.from).catch((error) => {
      throw new RollbackFailed(error);
    });
  }
}

/** Opens two files on the same disk in this order. If one of them cannot be opened, neither stays open. */
export function openFilePair(
  files: FileSystem,
  first: string,
  second: string,
  mode: OpenMode,
): Promise<[BlockFile, BlockFile]> {
  return runFileOperations(files, [
    { kind: 'open', path: first, mode },
    { kind: 'open', path: second, mode },
  ]) as Promise<[BlockFile, BlockFile]>;
}
