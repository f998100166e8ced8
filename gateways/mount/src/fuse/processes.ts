import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { catchFileNotFound } from '@rfs/base/disk';
import type { Clock } from '@rfs/base/env';

/**
 * The timeout for reading /proc. A read can block on a process in execve(2), which in turn waits for the response to
 * its FLUSH.
 */
const DESCRIPTORS_TIMEOUT_MS = 1000;

/**
 * True when the thread `other` still runs, and in another process than the thread `own`. False when that is not known.
 * The ids are those of requests, which have 0 for a thread that this process cannot see.
 */
export function isThreadInOtherProcess(other: number, own: number): boolean {
  return existsSync(`/proc/${other}`) && existsSync(`/proc/${own}`) && !existsSync(`/proc/${own}/task/${other}`);
}

/** PF_SIGNALED in the flags of proc_pid_stat(5). */
const KILLED_BY_SIGNAL = 0x400;
/** The position of the flags among the fields after the program's name. */
const FLAGS_FIELD = 6;

/** True while a thread is exiting because of a signal. False when that is not known. */
export async function isThreadKilled(threadId: number, clock: Clock): Promise<boolean> {
  const isKilled = async (): Promise<boolean> => {
    const text = await readFile(`/proc/${threadId}/stat`, 'latin1');
    return (Number(text.slice(text.lastIndexOf(')') + 2).split(' ')[FLAGS_FIELD]) & KILLED_BY_SIGNAL) !== 0;
  };
  return (await inspectThread(threadId, clock, isKilled)) === true;
}

/** The bit of SIGKILL in a signal mask. Linux makes it pending for all threads of a program that any signal kills. */
const KILL_BIT = 0x100n;

/** True if a signal will kill a thread as soon as its system call ends. False when that is not known. */
export async function hasFatalSignal(threadId: number, clock: Clock): Promise<boolean> {
  const status = await inspectThread(threadId, clock, () => readFile(`/proc/${threadId}/status`, 'latin1'));
  return (BigInt(`0x${/^SigPnd:\s*(\w+)/m.exec(status ?? '')?.[1] ?? 0}`) & KILL_BIT) !== 0n;
}

/** An open file as /proc shows it. */
export interface ProcFileIdentity {
  readonly inodeNumber: number;
  /** From `mountDeviceNumberAt`. Undefined matches any device. */
  readonly device: string | undefined;
  /** Tests the open(2) flags of a descriptor. */
  readonly hasFlags: (flags: number) => boolean;
}

/** Whether a thread has a descriptor of this file. Undefined if that is not known, as for another user's process. */
export function threadHasFileOpen(
  threadId: number,
  file: ProcFileIdentity,
  clock: Clock,
): Promise<boolean | undefined> {
  return inspectThread(threadId, clock, () => findDescriptor(threadId, file));
}

/** Undefined if the thread is not visible, or reading /proc fails or blocks. */
function inspectThread<T>(threadId: number, clock: Clock, read: () => Promise<T>): Promise<T | undefined> {
  if (threadId === 0) return Promise.resolve(undefined);
  return new Promise((resolve) => {
    const timer = clock.setTimer(DESCRIPTORS_TIMEOUT_MS, () => resolve(undefined));
    void read()
      .then(resolve, () => resolve(undefined))
      .finally(() => timer.cancel());
  });
}

/** The device number of the topmost mount at a directory, as `major:minor`. Undefined for a path with a symbolic link. */
export async function mountDeviceNumberAt(directory: string): Promise<string | undefined> {
  const escaped = directory.replace(/[ \t\n\\]/g, (letter) => `\\${letter.charCodeAt(0).toString(8).padStart(3, '0')}`);
  return (await mountsOf('self')).findLast(({ path }) => path === escaped)?.device;
}

async function findDescriptor(
  threadId: number,
  { inodeNumber, device, hasFlags }: ProcFileIdentity,
): Promise<boolean | undefined> {
  const directory = `/proc/${threadId}/fdinfo`;
  for (const name of await catchFileNotFound(readdir(directory), [])) {
    const info = await catchFileNotFound(readFile(`${directory}/${name}`, 'latin1'), undefined);
    if (info === undefined) continue;
    const field = (key: string) => new RegExp(`^${key}:\\s*(\\d+)`, 'm').exec(info)?.[1];
    // Linux shows the inode number in fdinfo only since 5.14.
    if (field('ino') === undefined) return undefined;
    if (Number(field('ino')) !== inodeNumber || !hasFlags(Number(`0o${field('flags')}`))) continue;
    const mount = (await mountsOf(threadId)).find(({ id }) => id === field('mnt_id'));
    // A mount that was unmounted while it was in use is not listed.
    if (mount === undefined) return undefined;
    if (device === undefined || mount.device === device) return true;
  }
  return false;
}

/** proc_pid_mountinfo(5) */
async function mountsOf(process: number | 'self') {
  return (await readFile(`/proc/${process}/mountinfo`, 'utf8')).split('\n').map((line) => {
    const [id, , device, , path] = line.split(' ');
    return { id, device, path };
  });
}
