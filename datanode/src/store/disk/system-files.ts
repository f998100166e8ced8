import { getSystemErrorMap } from 'node:util';
import { assert, unreachable } from '@rfs/base/assert';
import { CLOSE, type NativeStep, OPEN, RENAME, runSteps, SYNC_DIRECTORY } from './descriptors.js';
import type { BlockFile, FileSystem, Step } from './files.js';
import { NodeBlockFile, nodeFiles, OPEN_FLAGS } from './node-files.js';
import { closing, rollBack } from './steps.js';

/** A file that `runSteps` has opened, and therefore must close. */
class NativeFile extends NodeBlockFile {
  readonly openedBytes: number;

  constructor(descriptor: number, openedBytes: number) {
    super(descriptor);
    this.openedBytes = openedBytes;
  }

  override async close(): Promise<void> {
    await inOneJob(closing([this]));
  }
}

function inOneJob(steps: readonly Step[]): Promise<BlockFile[]> {
  return new Promise((resolve, reject) => {
    runSteps!(steps.map(toNative), (completed, errno, ...results) => {
      const opened: BlockFile[] = [];
      for (let at = 0; at < results.length; at += 2) opened.push(new NativeFile(results[at]!, results[at + 1]!));
      if (errno === 0) return resolve(opened);
      const failed = steps[completed]!;
      const paths = failed.kind === 'open' ? [failed.path] : failed.kind === 'rename' ? [failed.from, failed.to] : [];
      rollBack(nodeFiles, steps, completed, opened).then(() => reject(errorOf(errno, failed.kind, paths)), reject);
    });
  });
}

function syncDirectory(directory: string): Promise<void> {
  // On macOS, only the fsync of Node.js flushes the cache of the drive (F_FULLFSYNC).
  if (process.platform !== 'linux') return nodeFiles.syncDirectory(directory);
  return new Promise((resolve, reject) => {
    runSteps!([[SYNC_DIRECTORY, directory]], (_, errno) =>
      errno === 0 ? resolve() : reject(errorOf(errno, 'fsync', [directory])),
    );
  });
}

function toNative(step: Step): NativeStep {
  switch (step.kind) {
    case 'open':
      return [OPEN, step.path, OPEN_FLAGS[step.mode]];
    case 'close':
      assert(step.file instanceof NativeFile, 'the native module closes a file that it has not opened');
      return [CLOSE, step.file.descriptor];
    case 'rename':
      return [RENAME, step.from, step.to];
    default:
      return unreachable(step);
  }
}

/** The error that Node.js reports for the same system call. */
function errorOf(errno: number, syscall: string, paths: readonly string[]): NodeJS.ErrnoException {
  const [code, description] = getSystemErrorMap().get(errno) ?? [`Unknown system error ${errno}`, 'unknown error'];
  const call = `${syscall} ${paths.map((path) => `'${path}'`).join(' -> ')}`.trimEnd();
  return Object.assign(new Error(`${code}: ${description}, ${call}`), {
    errno,
    code,
    syscall,
    ...(paths.length > 0 && { path: paths[0]! }),
  });
}

/** The file system of this machine. With the native module, several steps cost only one job of the thread pool. */
export const systemFiles: FileSystem =
  runSteps === undefined
    ? nodeFiles
    : {
        ...nodeFiles,
        open: async (path, mode) => (await inOneJob([{ kind: 'open', path, mode }]))[0]!,
        inOrder: inOneJob,
        syncDirectory,
      };
