import { posix } from 'node:path';
import type { Disk, DiskFile, Random } from '../env/index.js';
import { type DiskFault, type DiskFaultInjector, diskError, PowerLost, type SimulatedDiskOperation } from './faults.js';
import { SimulatedDirectory } from './simulated-directory.js';
import { SimulatedFileContent } from './simulated-file-content.js';

export interface SimulatedDiskOptions {
  /**
   * Called with a function that completes one operation: the oldest write or sync of a file, a removal, or the sync of
   * a directory. The simulator calls that function when the operation should complete. Without `schedule`, operations wait
   * for `step` or `runAll`.
   */
  readonly schedule?: (complete: () => void) => void;
  readonly faults?: DiskFaultInjector;
}

/**
 * A disk in memory that loses unsynced data in a crash. Writes, syncs and removals complete only when the test says so;
 * those of one file complete in the order of their requests. Creations and renames take effect at once. Nothing is
 * durable without its sync: `crash` returns the disk that a machine would find after a power loss. Links, file modes
 * and renames between directories are not simulated.
 */
export class SimulatedDisk implements Disk {
  private root = new SimulatedDirectory();
  private readonly schedule: ((complete: () => void) => void) | undefined;
  private plan: DiskFaultInjector | undefined;
  private operations = 0;
  private isPoweredOff = false;
  /** One entry for each operation that waits for `step`, oldest first. */
  private waiting: Waiting[] = [];

  constructor(options: SimulatedDiskOptions = {}) {
    this.schedule = options.schedule;
    this.plan = options.faults;
  }

  /** How many operations have begun. A test may stop or fail the disk at each of them. */
  get operationCount(): number {
    return this.operations;
  }

  /** True after a fault has switched the power off. */
  get stopped(): boolean {
    return this.isPoweredOff;
  }

  /** Replaces the plan for future faults; undefined means that there are none. */
  setFaults(plan: DiskFaultInjector | undefined): void {
    this.plan = plan;
  }

  /**
   * Completes the oldest waiting operation or, with `random`, the first one of a random file. Returns false when none
   * waits.
   */
  step(random?: Random): boolean {
    if (this.waiting.length === 0) return false;
    const index = random === undefined ? 0 : random.below(this.waiting.length);
    const [next] = this.waiting.splice(index, 1);
    next!.completeFirst();
    return true;
  }

  /** Completes all waiting operations, and those that are requested while they complete. */
  runAll(random?: Random): void {
    while (this.step(random));
  }

  /**
   * The disk as it is found if the power fails now: everything that was synced, and a random subset of the rest. This
   * disk does not change, so a test can try many crashes at the same moment.
   */
  crash(random: Random, options: SimulatedDiskOptions = {}): SimulatedDisk {
    const found = new SimulatedDisk(options);
    found.root = this.root.afterCrash(random);
    return found;
  }

  /** Flips the bits of `mask` in the byte at `position` of a file, like a disk that is worn out. */
  damage(path: string, position: number, mask = 0xff): void {
    this.fileAt(path).damage(position, mask);
  }

  /** Makes each read that includes the byte at `position` of a file fail with EIO. */
  makeUnreadable(path: string, position: number): void {
    const content = this.fileAt(path);
    content.unreadable = [...content.unreadable, position];
  }

  list(directory: string): string[] {
    this.mustBeOn();
    const node = this.lookUp(directory);
    if (node === undefined) return [];
    if (!(node instanceof SimulatedDirectory)) throw diskError('ENOTDIR', 'list', directory);
    return node.names();
  }

  makeDirectory(directory: string): void {
    this.mustBeOn();
    let at = this.root;
    let path = '';
    for (const name of namesOf(directory)) {
      path += `/${name}`;
      let next = at.get(name);
      if (next === undefined) {
        next = new SimulatedDirectory();
        const parent = at;
        const created = next;
        this.perform('makeDirectory', path, () => parent.put(name, created));
      }
      if (!(next instanceof SimulatedDirectory)) throw diskError('EEXIST', 'makeDirectory', path);
      at = next;
    }
  }

  open(path: string): DiskFile {
    return this.opened(path, false);
  }

  openSynced(path: string): DiskFile {
    return this.opened(path, true);
  }

  createSynced(path: string, done: (error: Error | null, file: DiskFile | null) => void): void {
    this.mustBeOn();
    let file: DiskFile | null = null;
    this.later(
      (error) => done(error, file),
      () => {
        file = this.opened(path, true);
      },
    );
  }

  exists(path: string): boolean {
    this.mustBeOn();
    return this.lookUp(path) !== undefined;
  }

  remove(path: string, done: (error: Error | null) => void): void {
    this.mustBeOn();
    this.later(done, () => this.removeSync(path));
  }

  removeSync(path: string): void {
    this.mustBeOn();
    this.fileAt(path);
    const { directory, name } = this.parentOf(path);
    this.perform('remove', path, () => directory.remove(name));
  }

  rename(from: string, to: string): void {
    this.mustBeOn();
    const source = this.parentOf(from);
    const target = this.parentOf(to);
    if (source.directory !== target.directory) throw diskError('EXDEV', 'rename', from);
    if (source.directory.get(source.name) === undefined) throw diskError('ENOENT', 'rename', from);
    if (source.name === target.name) return;
    this.perform('rename', from, () => source.directory.rename(source.name, target.name));
  }

  syncDirectory(directory: string, done: (error: Error | null) => void): void {
    this.mustBeOn();
    const node = this.lookUp(directory);
    // Changes after this call are not covered.
    const changes = node instanceof SimulatedDirectory ? node.changes : 0;
    this.later(done, () => this.syncChanges(directory, node, changes));
  }

  syncDirectorySync(directory: string): void {
    this.mustBeOn();
    const node = this.lookUp(directory);
    this.syncChanges(directory, node, node instanceof SimulatedDirectory ? node.changes : 0);
  }

  /** For the files of this disk: counts an operation and returns the fault that it meets, if any. */
  begin(kind: SimulatedDiskOperation['kind'], path: string): DiskFault | undefined {
    const number = ++this.operations;
    const fault = this.plan?.({ number, kind, path });
    if (fault === 'stop') this.isPoweredOff = true;
    return fault;
  }

  /** For the files of this disk: adds an operation that waits until it is completed. */
  enqueue(one: Waiting): void {
    if (this.schedule === undefined) this.waiting.push(one);
    else this.schedule(() => one.completeFirst());
  }

  mustBeOn(): void {
    if (this.isPoweredOff) throw new PowerLost('the simulated disk has lost its power');
  }

  errorFor(fault: DiskFault, kind: string, path: string): Error {
    return fault === 'stop' ? new PowerLost(`power lost during ${kind} of ${path}`) : diskError(fault, kind, path);
  }

  private opened(path: string, synced: boolean): DiskFile {
    this.mustBeOn();
    const { directory, name } = this.parentOf(path);
    let node = directory.get(name);
    if (node === undefined) {
      const created = new SimulatedFileContent();
      this.perform('create', path, () => directory.put(name, created));
      node = created;
    }
    if (!(node instanceof SimulatedFileContent)) throw diskError('EISDIR', 'open', path);
    return new SimulatedFile(this, path, node, synced);
  }

  /**
   * Changes the tree. If the power fails during the change, it is kept as an unsynced one, so it may survive or not.
   */
  private perform(kind: SimulatedDiskOperation['kind'], path: string, change: () => void): void {
    const fault = this.begin(kind, path);
    if (fault === undefined || fault === 'stop') change();
    if (fault !== undefined) throw this.errorFor(fault, kind, path);
  }

  private syncChanges(
    directory: string,
    node: SimulatedDirectory | SimulatedFileContent | undefined,
    changes: number,
  ): void {
    if (!(node instanceof SimulatedDirectory)) throw diskError('ENOENT', 'syncDirectory', directory);
    // A sync that is cut off by a power loss may complete partially. `crash` selects a random subset anyway.
    const fault = this.begin('syncDirectory', directory);
    if (fault !== undefined) throw this.errorFor(fault, 'syncDirectory', directory);
    node.sync(changes);
  }

  /** Queues `action`. If the power is off when it is due, `action` is dropped and `done` is not called. */
  private later(done: (error: Error | null) => void, action: () => void): void {
    const completeFirst = (): void => {
      if (this.isPoweredOff) return;
      let failed: Error | null = null;
      try {
        action();
      } catch (error) {
        if (error instanceof PowerLost) return;
        failed = error as Error;
      }
      done(failed);
    };
    this.enqueue({ completeFirst });
  }

  private lookUp(path: string): SimulatedDirectory | SimulatedFileContent | undefined {
    let at: SimulatedDirectory | SimulatedFileContent = this.root;
    for (const name of namesOf(path)) {
      const next: SimulatedDirectory | SimulatedFileContent | undefined =
        at instanceof SimulatedDirectory ? at.get(name) : undefined;
      if (next === undefined) return undefined;
      at = next;
    }
    return at;
  }

  private fileAt(path: string): SimulatedFileContent {
    const node = this.lookUp(path);
    if (!(node instanceof SimulatedFileContent)) throw diskError('ENOENT', 'file', path);
    return node;
  }

  private parentOf(path: string): { directory: SimulatedDirectory; name: string } {
    const names = namesOf(path);
    const name = names.pop();
    const directory = this.lookUp(names.join('/'));
    if (name === undefined || !(directory instanceof SimulatedDirectory))
      throw diskError('ENOENT', 'directory of', path);
    return { directory, name };
  }
}

/** Something with unfinished operations. They complete in the order in which they were requested. */
interface Waiting {
  completeFirst(): void;
}

interface WaitingOperation {
  /** The length of a write in bytes; null for a sync. */
  readonly length: number | null;
  readonly done: (error: Error | null) => void;
}

class SimulatedFile implements DiskFile, Waiting {
  private readonly disk: SimulatedDisk;
  private readonly path: string;
  private readonly content: SimulatedFileContent;
  private readonly synced: boolean;
  private waiting: WaitingOperation[] = [];
  private closed = false;

  constructor(disk: SimulatedDisk, path: string, content: SimulatedFileContent, synced: boolean) {
    this.disk = disk;
    this.path = path;
    this.content = content;
    this.synced = synced;
  }

  size(): number {
    this.mustBeOpen();
    return this.content.size;
  }

  readSync(into: Uint8Array, position: number): number {
    this.mustBeOpen();
    if (this.content.unreadable.some((at) => at >= position && at < position + into.length))
      throw diskError('EIO', 'read', this.path);
    return this.content.read(into, position);
  }

  write(pieces: readonly Uint8Array[], position: number, done: (error: Error | null) => void): void {
    this.mustBeOpen();
    let length = 0;
    for (const piece of pieces) length += piece.length;
    this.content.startWrite(pieces, position);
    this.waiting.push({ length, done });
    this.disk.enqueue(this);
  }

  sync(done: (error: Error | null) => void): void {
    this.mustBeOpen();
    this.waiting.push({ length: null, done });
    this.disk.enqueue(this);
  }

  truncateSync(length: number): void {
    this.mustBeOpen();
    const fault = this.disk.begin('truncate', this.path);
    if (fault === undefined || fault === 'stop') this.content.cut(length);
    if (fault !== undefined) throw this.disk.errorFor(fault, 'truncate', this.path);
    this.content.sync();
  }

  close(): void {
    this.mustBeOpen();
    this.closed = true;
  }

  /** Completes the oldest waiting operation. If the power is off, the operation is dropped without calling `done`. */
  completeFirst(): void {
    const operation = this.waiting.shift();
    if (operation === undefined || this.disk.stopped) return;
    const kind = operation.length === null ? 'sync' : this.synced ? 'syncedWrite' : 'write';
    const fault = this.disk.begin(kind, this.path);
    if (operation.length === null) this.completeSync(fault);
    else if (fault !== 'stop') this.content.finishWrite(fault === undefined ? operation.length : operation.length >> 1);
    if (kind === 'syncedWrite') this.completeSync(fault);
    if (fault !== 'stop') operation.done(fault === undefined ? null : this.disk.errorFor(fault, kind, this.path));
  }

  private completeSync(fault: DiskFault | undefined): void {
    if (fault === undefined) this.content.sync();
    else if (fault !== 'stop') this.content.failSync();
  }

  private mustBeOpen(): void {
    this.disk.mustBeOn();
    if (this.closed) throw diskError('EBADF', 'file', this.path);
  }
}

function namesOf(path: string): string[] {
  return posix
    .normalize(path)
    .split('/')
    .filter((name) => name !== '' && name !== '.');
}
