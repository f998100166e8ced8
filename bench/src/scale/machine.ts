import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync, statfsSync } from 'node:fs';
import { freemem } from 'node:os';

/** So much is left for other users of the machine. */
const SPARE_DISK_BYTES = 6e9;
const SPARE_MEMORY_BYTES = 5e9;

/** Throws unless so much more can be used. */
export function checkRoom(
  directory: string,
  { diskBytes = 0, memoryBytes }: { diskBytes?: number; memoryBytes?: number },
): void {
  const { bavail, bsize } = statfsSync(directory);
  const check = (what: string, neededBytes: number, freeBytes: number): void => {
    if (neededBytes <= freeBytes) return;
    const [needed, free] = [neededBytes, freeBytes].map((bytes) => (bytes / 1e9).toFixed(1));
    throw new Error(
      `this step needs ${needed} GB of ${what} with its reserve, and ${free} GB are free. Make room, or use fewer files`,
    );
  };
  check(`disk in ${directory}`, diskBytes + SPARE_DISK_BYTES, bavail * bsize);
  if (memoryBytes !== undefined) check('memory', memoryBytes + SPARE_MEMORY_BYTES, freemem());
}

/** Starts a program that is killed when this process ends in any way. Its output is added to the file `log`. */
export function startChild(words: readonly string[], log: string): ChildProcess {
  const output = openSync(log, 'a');
  return spawn('setpriv', ['--pdeathsig', 'KILL', ...words], { stdio: ['ignore', output, output] });
}

export function isRunning({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode === null && signalCode === null;
}

/** Kills the process with kill -9, and waits for its end. */
export async function kill(child: ChildProcess): Promise<void> {
  if (!isRunning(child)) return;
  child.kill('SIGKILL');
  await once(child, 'exit');
}
