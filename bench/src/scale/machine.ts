import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync, statfsSync } from 'node:fs';
import { freemem } from 'node:os';
import process from 'node:process';
import { sleep } from '../peers/index.js';

/** So much is left for other users of the machine. */
const SPARE_DISK_BYTES = 6e9;
const SPARE_MEMORY_BYTES = 5e9;

/** How often, and how far apart, a step asks for room. */
const ROOM_TRIES = 36;
const ROOM_PAUSE_MS = 5000;

interface Room {
  readonly diskBytes?: number;
  readonly memoryBytes?: number;
}

/** Says why so much more cannot be used; undefined if it can. */
export function describeResourceShortage(directory: string, { diskBytes = 0, memoryBytes }: Room): string | undefined {
  const { bavail, frsize } = statfsSync(directory);
  const lack = (what: string, neededBytes: number, freeBytes: number): string | undefined => {
    const [needed, free] = [neededBytes, freeBytes].map((bytes) => (bytes / 1e9).toFixed(1));
    return neededBytes > freeBytes ? `${needed} GB of ${what} must be free, but only ${free} GB are` : undefined;
  };
  return (
    lack(`the disk of ${directory}`, diskBytes + SPARE_DISK_BYTES, bavail * frsize) ??
    (memoryBytes === undefined ? undefined : lack('memory', memoryBytes + SPARE_MEMORY_BYTES, freemem()))
  );
}

/** Waits until so much more can be used. Throws after three minutes. */
export async function waitForFreeResources(directory: string, room: Room): Promise<void> {
  for (let tries = 1; ; tries++) {
    const lack = describeResourceShortage(directory, room);
    if (lack === undefined) return;
    if (tries === ROOM_TRIES) throw new Error(`${lack}. Make room, or use fewer files`);
    process.stderr.write(`${lack}\n`);
    await sleep(ROOM_PAUSE_MS);
  }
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
