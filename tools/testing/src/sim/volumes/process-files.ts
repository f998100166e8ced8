import { posix } from 'node:path';
import type { Random } from '@rfs/base/env';
import type { BlockFile, FileSystem } from '@rfs/datanode/store';
import { makeSimVolumeDirectory, type SimVolumeHost, type SimVolumeInode } from './machine.js';

const SPACE = { totalBytes: 2 ** 40, freeBytes: 2 ** 39, availableBytes: 2 ** 39 };
/** Far above those of the real process. */
const FIRST_DESCRIPTOR = 1_000_000;

/**
 * The files of a {@link SimVolumeHost} as one datanode process sees them. Operations that wait at the same time complete in an
 * order that depends on the seed. The process can be killed before any of them. What it has written until then stays.
 */
export class SimProcessFileSystem {
  /** Resolves when the process is killed. No operation completes after that. */
  readonly killed: Promise<'killed'>;
  /** How many more operations the process lives. */
  operationsLeft = Number.POSITIVE_INFINITY;
  private readonly machine: SimVolumeHost;
  private readonly random: Random;
  private readonly locks = new Set<SimVolumeInode | string>();
  private readonly opened: SimVolumeInode[] = [];
  private kill = (): void => undefined;

  constructor(machine: SimVolumeHost, random: Random) {
    this.machine = machine;
    this.random = random;
    this.killed = new Promise((resolve) => {
      this.kill = () => resolve('killed');
    });
  }

  readonly files: FileSystem = {
    endOfIteration: (action) => void this.run(action),
    open: (path, mode) =>
      this.run(() => {
        const inode =
          mode === 'create' ? (this.find(path) ?? this.create(path, new Uint8Array())) : this.existing(path);
        if (mode === 'create') inode.bytes = new Uint8Array();
        return this.blockFile(inode);
      }),
    list: (directory) =>
      this.run(() => {
        const [{ files, directories }, inside] = this.machine.resolve(directory);
        const children = [...files.keys(), ...directories].filter(
          (path) => path.lastIndexOf('/') === inside.length && path.startsWith(inside),
        );
        return children.map((path) => posix.basename(path));
      }),
    makeDirectory: (directory) => this.run(() => makeSimVolumeDirectory(...this.machine.resolve(directory))),
    rename: (from, to) =>
      this.run(() => {
        this.link(from, to);
        this.unlink(from);
      }),
    link: (from, to) =>
      this.run(() => {
        if (this.find(to) !== undefined) throw systemError('EEXIST', to);
        this.link(from, to);
      }),
    remove: (path) => this.run(() => this.unlink(path)),
    removeTree: (root) =>
      this.run(() => {
        const [{ files, directories }, inside] = this.machine.resolve(root);
        const isBelow = (path: string): boolean => `${path}/`.startsWith(`${inside}/`);
        for (const path of [...files.keys()].filter(isBelow)) this.unlink(root + path.slice(inside.length));
        for (const path of [...directories].filter(isBelow)) directories.delete(path);
      }),
    sizeBytes: (path) => this.run(() => this.find(path)?.bytes.length ?? null),
    stats: (paths) =>
      this.run(() =>
        paths
          .map((path) => this.find(path))
          .map((inode) =>
            inode === undefined
              ? null
              : { sizeBytes: inode.bytes.length, links: inode.links, modifiedMs: 0, changedMs: 0 },
          ),
      ),
    linkCount: (path) => this.run(() => this.existing(path).links),
    fileId: (path) => this.run(() => this.find(path)?.number.toString() ?? null),
    setSticky: (path) =>
      this.run(() => {
        this.existing(path).isSticky = true;
      }),
    isSticky: (path) => this.run(() => this.existing(path).isSticky),
    readAll: (path) =>
      this.run(() => {
        const inode = this.find(path);
        return inode === undefined ? null : Buffer.from(inode.bytes);
      }),
    replace: (path, content) => this.run(() => void this.create(path, Buffer.from(content))),
    syncDirectory: () => this.run(() => undefined),
    syncFileSystem: () => this.run(() => undefined),
    space: () => this.run(() => SPACE),
    isResponsive: () => true,
    lock: (path) =>
      this.run(() => {
        const inode = this.find(path) ?? this.create(path, new Uint8Array());
        const key = this.machine.hasSharedLocks ? inode : path;
        if (this.locks.has(key)) throw new Error(`Cannot lock storage ${path}`);
        this.locks.add(key);
        return { release: () => this.run(() => void this.locks.delete(key)) };
      }),
    bootId: () => this.run(() => String(this.machine.bootId)),
    descriptorLimit: () => this.run(() => undefined),
  };

  private async run<T>(operation: () => T): Promise<T> {
    for (let turns = this.random.below(4); turns >= 0; turns--) await undefined;
    if (this.operationsLeft-- > 0) return operation();
    this.kill();
    return new Promise(() => undefined);
  }

  private blockFile(inode: SimVolumeInode): BlockFile {
    const descriptor = FIRST_DESCRIPTOR + this.opened.push(inode) - 1;
    return {
      descriptor,
      read: (into, position, done) =>
        void this.run(() => {
          const part = inode.bytes.subarray(position, position + into.length);
          into.set(part);
          done(null, part.length);
        }),
      readCached: () => 0,
      advise: () => Promise.resolve(),
      write: (pieces, position, done, next) =>
        void this.run(() => write(inode, pieces, position)).then(async () => {
          if (next !== undefined) {
            await this.run(() => write(this.opened[next.descriptor - FIRST_DESCRIPTOR]!, next.pieces, next.position));
          }
          done(null);
        }),
      sync: (done) => void this.run(() => done(null)),
      truncate: (lengthBytes) =>
        this.run(() => {
          inode.bytes = inode.bytes.subarray(0, lengthBytes);
        }),
      sizeBytes: () => this.run(() => inode.bytes.length),
      close: () => this.run(() => undefined),
    };
  }

  private find(path: string): SimVolumeInode | undefined {
    const [volume, inside] = this.machine.resolve(path);
    const inode = volume.files.get(inside);
    if (inode?.isBad === true) throw systemError('EIO', path);
    return inode;
  }

  private existing(path: string): SimVolumeInode {
    const inode = this.find(path);
    if (inode === undefined) throw systemError('ENOENT', path);
    return inode;
  }

  private create(path: string, bytes: Uint8Array): SimVolumeInode {
    const inode = this.machine.newInode(bytes);
    this.enter(path, inode);
    return inode;
  }

  private link(from: string, to: string): void {
    if (this.machine.resolve(from)[0] !== this.machine.resolve(to)[0]) throw systemError('EXDEV', to);
    const inode = this.existing(from);
    this.enter(to, inode);
    inode.links++;
  }

  private enter(path: string, inode: SimVolumeInode): void {
    const [volume, inside] = this.machine.resolve(path);
    if (!volume.directories.has(posix.dirname(inside))) throw systemError('ENOENT', path);
    this.unlink(path);
    volume.files.set(inside, inode);
  }

  private unlink(path: string): boolean {
    const [{ files }, inside] = this.machine.resolve(path);
    const inode = files.get(inside);
    if (inode !== undefined) inode.links--;
    return files.delete(inside);
  }
}

function write(inode: SimVolumeInode, pieces: readonly Uint8Array[], position: number): void {
  const bytes = new Uint8Array(
    Math.max(
      inode.bytes.length,
      pieces.reduce((end, { length }) => end + length, position),
    ),
  );
  bytes.set(inode.bytes);
  let at = position;
  for (const piece of pieces) {
    bytes.set(piece, at);
    at += piece.length;
  }
  inode.bytes = bytes;
}

function systemError(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: simulated, '${path}'`), { code });
}
