import type { Random } from '@rfs/base/env';
import {
  CLOSE,
  type FileCalls,
  type FileStatus,
  OPEN,
  OPEN_FLAGS,
  RENAME,
  SYNC_DIRECTORY,
  type SystemCallStep,
  type SystemCalls,
  WRITE,
} from '@rfs/datanode/store';
import { assertInvariant } from '../../world/invariant.js';
import type { SimProcess } from '../../world/process.js';
import type { SimScheduler } from '../../world/scheduler.js';
import { type SimDisk, type SimInode, throwSystemError } from './disk.js';

const CAPACITY_BYTES = 2 ** 40;
/** Far above the descriptors of the real process. */
const FIRST_DESCRIPTOR = 1_000_000;
const HUNG_POLL_MS = 500;
/** The longest time of a call, of a sync, and of any call to a slow disk. */
const [CALL_MS, SYNC_MS, SLOW_MS] = [2, 20, 400];

type Callback<T> = (error: NodeJS.ErrnoException | null, value: T) => void;

/** The open files of one process, which its threads share. */
export class SimOpenFiles {
  readonly scheduler: SimScheduler;
  readonly random: Random;
  readonly bootId: string;
  private readonly disks: readonly SimDisk[];
  private readonly open = new Map<number, { readonly disk: SimDisk; readonly inode: SimInode }>();
  private lastDescriptor = FIRST_DESCRIPTOR;

  constructor(scheduler: SimScheduler, random: Random, disks: readonly SimDisk[], bootId: string) {
    this.scheduler = scheduler;
    this.random = random;
    this.disks = disks;
    this.bootId = bootId;
  }

  diskOf(file: string | number): SimDisk {
    return typeof file === 'number'
      ? this.at(file).disk
      : this.disks.find(({ root }) => `${file}/`.startsWith(`${root}/`))!;
  }

  /** A real descriptor may belong to another file once it is closed, so any use is a bug. */
  at(descriptor: number): { readonly disk: SimDisk; readonly inode: SimInode } {
    const file = this.open.get(descriptor);
    assertInvariant(file !== undefined, 'descriptor', () => `${descriptor} is used after it was closed`);
    return file;
  }

  add(disk: SimDisk, inode: SimInode): number {
    this.open.set(++this.lastDescriptor, { disk, inode });
    return this.lastDescriptor;
  }

  close(descriptor: number): void {
    this.open.delete(descriptor);
  }
}

/** The system calls of one thread. Each takes effect when it completes, unless the thread has ended by then. */
export class SimFileCalls implements FileCalls, SystemCalls {
  private readonly files: SimOpenFiles;
  private readonly thread: SimProcess;

  constructor(files: SimOpenFiles, thread: SimProcess) {
    this.files = files;
    this.thread = thread;
  }

  readCached(descriptor: number, into: Uint8Array, position: number): number {
    const { disk, inode } = this.files.at(descriptor);
    return disk.condition === 'good' && this.files.random.below(2) === 0 ? readInto(inode, into, position) : 0;
  }

  runSteps(steps: readonly SystemCallStep[], done: Parameters<SystemCalls['runSteps']>[1]): void {
    const opened: number[] = [];
    const runFrom = (at: number): void => {
      const step = steps[at];
      if (step === undefined) {
        done(at, 0, ...opened);
        return;
      }
      const next: Callback<void> = (error) => (error === null ? runFrom(at + 1) : done(at, error.errno!, ...opened));
      this.call(
        step[1],
        (disk) => this.runStep(disk, step, opened),
        next,
        step[0] === SYNC_DIRECTORY ? SYNC_MS : CALL_MS,
      );
    };
    if (steps.length === 0) this.endOfIteration(() => runFrom(0));
    else runFrom(0);
  }

  readonly endOfIteration = (action: () => void): void => void this.thread.setTimer(0, action);
  readonly bootId = async (): Promise<string> => this.files.bootId;
  readonly descriptorLimit = async (): Promise<number> => 65_536;
  readonly syncFileSystem = (directory: string): Promise<void> => this.promise(directory, (disk) => disk.syncAll());

  read(descriptor: number, into: Uint8Array, position: number, done: Callback<number>): void {
    this.call(descriptor, () => readInto(this.files.at(descriptor).inode, into, position), done);
  }

  /** Covers only what was written before the call began. */
  fdatasync(descriptor: number, done: Callback<void>): void {
    const { inode } = this.files.at(descriptor);
    const { bytes, synced } = inode;
    const sync = (): void => {
      // Another sync may have completed meanwhile. Of two, the longer content is taken for the newer one.
      if (inode.synced === synced || inode.bytes === bytes || inode.synced.length < bytes.length) inode.synced = bytes;
    };
    this.call(descriptor, sync, done, SYNC_MS);
  }

  ftruncate(descriptor: number, lengthBytes: number, done: Callback<void>): void {
    this.call(descriptor, (disk) => disk.resize(this.files.at(descriptor).inode, lengthBytes), done);
  }

  fstat(descriptor: number, done: Callback<FileStatus>): void {
    this.call(descriptor, () => statusOf(this.files.at(descriptor).inode), done);
  }

  stat(path: string, done: Callback<FileStatus>): void {
    this.call(path, (disk) => (disk.isDirectory(path) ? DIRECTORY_STATUS : statusOf(disk.inodeAt(path))), done);
  }

  rename(from: string, to: string, done: Callback<void>): void {
    this.call(from, (disk) => disk.rename(from, to), done);
  }

  unlink(path: string, done: Callback<void>): void {
    this.call(path, (disk) => disk.unlink(path), done);
  }

  link(from: string, to: string): Promise<void> {
    return this.promise(from, (disk) =>
      disk.files.has(to) ? throwSystemError('EEXIST', to) : disk.link(disk.inodeAt(from), to),
    );
  }

  readFile(path: string): Promise<Buffer> {
    return this.promise(path, (disk) => Buffer.from(disk.inodeAt(path).bytes));
  }

  readdir(directory: string): Promise<string[]> {
    return this.promise(directory, (disk) => disk.list(directory));
  }

  mkdir(directory: string): Promise<string | undefined> {
    return this.promise(directory, (disk) => disk.makeDirectories(directory));
  }

  rmdir(directory: string): Promise<void> {
    return this.promise(directory, (disk) => disk.removeDirectory(directory));
  }

  isDirectory(path: string): Promise<boolean> {
    return this.promise(path, (disk) => disk.isDirectory(path) || !disk.inodeAt(path));
  }

  changeMode(path: string, change: (mode: number) => number): Promise<void> {
    return this.promise(path, (disk) => {
      if (!disk.isDirectory(path)) disk.inodeAt(path).mode = change(disk.inodeAt(path).mode);
    });
  }

  fileId(path: string): Promise<string> {
    return this.promise(path, (disk) => (disk.isDirectory(path) ? path : `${disk.root}:${disk.inodeAt(path).number}`));
  }

  space(directory: string): ReturnType<FileCalls['space']> {
    return this.promise(directory, ({ condition }) => {
      const freeBytes = condition === 'full' ? 0 : CAPACITY_BYTES / 2;
      return { totalBytes: CAPACITY_BYTES, freeBytes, availableBytes: freeBytes };
    });
  }

  replace(path: string, content: Uint8Array | string): Promise<void> {
    return this.promise(path, (disk) => {
      const inode = disk.newInode();
      inode.bytes = inode.synced = Buffer.from(content);
      disk.link(inode, path);
    });
  }

  /** A machine runs one datanode at a time, so no lock is ever held. */
  lock(path: string): ReturnType<FileCalls['lock']> {
    return this.promise(path, (disk) => {
      if (!disk.files.has(path)) disk.link(disk.newInode(), path);
      return { release: async () => undefined };
    });
  }

  private runStep(disk: SimDisk, step: SystemCallStep, opened: number[]): void {
    const { files } = this;
    if (step[0] === OPEN) {
      const [, path, flags] = step;
      if (flags === OPEN_FLAGS.create && !disk.files.has(path)) disk.link(disk.newInode(), path);
      const inode = disk.inodeAt(path);
      if (flags === OPEN_FLAGS.create) disk.resize(inode, 0);
      opened.push(files.add(disk, inode), inode.bytes.length);
    } else if (step[0] === CLOSE) files.close(step[1]);
    else if (step[0] === RENAME) disk.rename(step[1], step[2]);
    else if (step[0] === SYNC_DIRECTORY) disk.syncDirectory(step[1]);
    else if (step[0] === WRITE) disk.write(files.at(step[1]).inode, step[4], step[2]);
  }

  private promise<T>(file: string, operation: (disk: SimDisk) => T): Promise<T> {
    return new Promise((resolve, reject) =>
      this.call(file, operation, (error, value) => (error === null ? resolve(value) : reject(error))),
    );
  }

  private call<T>(
    file: string | number,
    operation: (disk: SimDisk) => T,
    done: Callback<T>,
    longestMs = CALL_MS,
  ): void {
    const { files, thread } = this;
    const { scheduler, random } = files;
    const disk = files.diskOf(file);
    const complete = (): void => {
      if (thread.hasEnded) return;
      if (disk.condition === 'hung') {
        scheduler.after(HUNG_POLL_MS, complete);
        return;
      }
      let result: Parameters<Callback<T>>;
      try {
        result = [null, disk.condition === 'failed' ? throwSystemError('EIO', String(file)) : operation(disk)];
      } catch (error) {
        if (!('errno' in (error as Error))) throw error;
        result = [error as Error, undefined as T];
      }
      thread.run(() => done(...result));
    };
    // Most calls are quick, and a few are not.
    scheduler.after((disk.condition === 'slow' ? SLOW_MS : longestMs) * (random.below(1024) / 1024) ** 4, complete);
  }
}

const DIRECTORY_STATUS: FileStatus = { size: 4096, nlink: 2, mode: 0o700, mtimeMs: 0, ctimeMs: 0 };

function statusOf({ bytes, links, mode, modifiedMs }: SimInode): FileStatus {
  return { size: bytes.length, nlink: links, mode, mtimeMs: modifiedMs, ctimeMs: modifiedMs };
}

function readInto({ bytes }: SimInode, into: Uint8Array, position: number): number {
  const part = bytes.subarray(position, position + into.length);
  into.set(part);
  return part.length;
}
