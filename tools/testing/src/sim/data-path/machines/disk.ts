import { constants } from 'node:os';
import { posix } from 'node:path';
import type { Clock, Random } from '@rfs/base/env';

/** The kernel writes dirty pages and its journal to the disk within this time. */
const WRITEBACK_MS = 30_000;
const EMPTY = new Uint8Array(0);

export interface SimInode {
  readonly number: number;
  /** The content in the page cache, and on the disk. Both are replaced, and never changed. */
  bytes: Uint8Array;
  synced: Uint8Array;
  /** True once a loss of unsynced data has changed the content. */
  isTorn: boolean;
  modifiedMs: number;
  links: number;
  mode: number;
}

export type SimDiskChange = 'content' | 'directory';

/** A change of directories that is not durable yet. */
interface JournalEntry {
  readonly directories: readonly string[];
  readonly atMs: number;
  /** The file that has got its first name. */
  readonly created: SimInode | undefined;
  undo(): void;
}

/**
 * A journaling file system on one disk, with its page cache. Paths are absolute. Errors are those of Node.js. Changes of
 * directories become durable in order, and the content of each file by itself.
 */
export class SimDisk {
  readonly root: string;
  readonly files = new Map<string, SimInode>();
  /** A failed disk refuses all calls, and a hung one completes none. */
  condition: 'good' | 'slow' | 'hung' | 'full' | 'failed' = 'good';
  /** Is called with each change of the page cache. */
  onChange: ((change: SimDiskChange) => void) | undefined;
  private readonly clock: Pick<Clock, 'nowMs'>;
  private readonly directories = new Map<string, Set<string>>();
  private journal: JournalEntry[] = [];
  private inodes = 0;

  constructor(root: string, clock: Pick<Clock, 'nowMs'>) {
    this.root = root;
    this.clock = clock;
    this.directories.set(root, new Set());
  }

  isDirectory(path: string): boolean {
    return this.directories.has(path);
  }

  inodeAt(path: string): SimInode {
    return this.files.get(path) ?? throwSystemError('ENOENT', path);
  }

  list(directory: string): string[] {
    return [...(this.directories.get(directory) ?? throwSystemError('ENOENT', directory))];
  }

  /** Returns the first directory that it has created. */
  makeDirectories(path: string): string | undefined {
    if (this.isDirectory(path)) return undefined;
    this.needSpace(path);
    const first = this.makeDirectories(posix.dirname(path)) ?? path;
    this.change([path, 'directory']);
    return first;
  }

  removeDirectory(path: string): void {
    if (this.list(path).length > 0) throwSystemError('ENOTEMPTY', path);
    this.change([path, undefined]);
  }

  /** An empty file without a name. */
  newInode(): SimInode {
    this.needSpace(this.root);
    return {
      number: ++this.inodes,
      bytes: EMPTY,
      synced: EMPTY,
      modifiedMs: this.clock.nowMs(),
      isTorn: false,
      links: 0,
      mode: 0o644,
    };
  }

  /** Gives a file one more name, in place of a file that has it. */
  link(inode: SimInode, path: string): void {
    this.change([path, inode]);
  }

  /** False while a power loss may leave the file without any name. */
  hasDurableName(inode: SimInode): boolean {
    return this.journal.every(({ created }) => created !== inode);
  }

  rename(from: string, to: string): void {
    if (!this.isDirectory(from)) {
      if (this.inodeAt(from) !== this.files.get(to)) this.change([to, this.inodeAt(from)], [from, undefined]);
      return;
    }
    const below = (path: string): string[] => [
      path,
      ...(this.isDirectory(path) ? this.list(path) : []).flatMap((name) => below(`${path}/${name}`)),
    ];
    const paths = below(from);
    const added = paths.map((path): Entry => [to + path.slice(from.length), this.files.get(path) ?? 'directory']);
    this.change(...added, ...paths.reverse().map((path): Entry => [path, undefined]));
  }

  unlink(path: string): void {
    this.inodeAt(path);
    this.change([path, undefined]);
  }

  write(inode: SimInode, pieces: readonly Uint8Array[], position: number): void {
    const end = pieces.reduce((sum, { length }) => sum + length, position);
    if (end > inode.bytes.length) this.needSpace(this.root);
    this.resize(inode, Math.max(end, inode.bytes.length));
    let at = position;
    for (const piece of pieces) {
      inode.bytes.set(piece, at);
      at += piece.length;
    }
  }

  resize(inode: SimInode, lengthBytes: number): void {
    this.writeBack(inode);
    inode.bytes = resized(inode.bytes, lengthBytes);
    inode.modifiedMs = this.clock.nowMs();
    this.onChange?.('content');
  }

  syncDirectory(directory: string): void {
    this.list(directory);
    this.journal.splice(0, this.journal.findLastIndex(({ directories }) => directories.includes(directory)) + 1);
  }

  syncAll(): void {
    this.journal = [];
    for (const inode of this.files.values()) inode.synced = inode.bytes;
  }

  /** Keeps what was synced, and a random part of the rest. */
  loseUnsynced(random: Random): void {
    const recent = this.journal.filter(({ atMs }) => atMs > this.clock.nowMs() - WRITEBACK_MS);
    for (const { undo } of recent
      .slice(random.below(2) === 0 ? recent.length : random.below(recent.length + 1))
      .reverse())
      undo();
    const lostPercent = random.below(3) === 0 ? 100 : 40;
    for (const inode of this.files.values()) {
      this.writeBack(inode);
      const { bytes, synced } = inode;
      if (bytes === synced || random.below(100) >= lostPercent) continue;
      const someBytes = synced.length + random.below(Math.max(0, bytes.length - synced.length) + 1);
      const outcomes = [
        synced,
        bytes.subarray(0, someBytes),
        bytes.subarray(0, someBytes),
        resized(synced, bytes.length),
      ];
      inode.bytes = outcomes[random.below(outcomes.length)]!;
      inode.isTorn ||= Buffer.compare(inode.bytes, bytes) !== 0;
    }
    this.syncAll();
  }

  private writeBack(inode: SimInode): void {
    if (inode.modifiedMs <= this.clock.nowMs() - WRITEBACK_MS) inode.synced = inode.bytes;
  }

  private needSpace(path: string): void {
    if (this.condition === 'full') throwSystemError('ENOSPC', path);
  }

  /** Sets the entries atomically. */
  private change(...entries: Entry[]): void {
    const [, first] = entries[0]!;
    const created = typeof first === 'object' && first.links === 0 ? first : undefined;
    const before = entries.map((entry) => this.set(entry)).reverse();
    const undo = (): void => {
      for (const entry of before) this.set(entry);
    };
    this.journal.push({
      directories: entries.map(([path]) => posix.dirname(path)),
      atMs: this.clock.nowMs(),
      created,
      undo,
    });
    this.onChange?.('directory');
  }

  /** Returns what was there before. */
  private set([path, node]: Entry): Entry {
    const names = this.directories.get(posix.dirname(path)) ?? throwSystemError('ENOENT', path);
    const old = this.files.get(path) ?? (this.isDirectory(path) ? 'directory' : undefined);
    if (typeof old === 'object') old.links--;
    this.files.delete(path);
    this.directories.delete(path);
    names[node === undefined ? 'delete' : 'add'](posix.basename(path));
    if (node === 'directory') this.directories.set(path, new Set());
    else if (node !== undefined) {
      node.links++;
      this.files.set(path, node);
    }
    return [path, old];
  }
}

type Entry = readonly [path: string, node: SimInode | 'directory' | undefined];

function resized(bytes: Uint8Array, lengthBytes: number): Uint8Array {
  const copy = new Uint8Array(lengthBytes);
  copy.set(bytes.subarray(0, lengthBytes));
  return copy;
}

export function throwSystemError(code: keyof typeof constants.errno, path: string): never {
  throw Object.assign(new Error(`${code}: simulated, '${path}'`), { code, errno: -constants.errno[code], path });
}
