import fs from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { crc32c } from '@rfs/base/checksum';
import type { BlockFile, FileSystem } from './file-system.js';
import { realFileSystem } from './node-files.fixture.js';

/** What a power loss leaves: the content of each file by its relative path. Hard links have the same inode. */
export type CrashImage = ReadonlyMap<string, { readonly inode: number; readonly bytes: Buffer }>;

/** The inodes in one directory, by their paths. */
type Entries = ReadonlyMap<string, number>;

/**
 * The real disk, and all that a power loss after any operation on it may leave. Each directory by itself is either as it
 * was last synced, or as it is now, but no rename loses a file. Each file by itself has its synced content, its present
 * content, or its present length with zeros behind the synced content.
 */
export class PowerLossSimulator {
  private readonly images = new Map<string, CrashImage>();
  private readonly syncedEntries = new Map<string, Entries>();
  private readonly syncedBytes = new Map<number, Buffer>();
  /** Each inode stays open. So it can be read after its last name is gone, and its number is not used again. */
  private readonly descriptors = new Map<number, number>();
  private root: string | null = null;

  readonly files: FileSystem = {
    ...realFileSystem,
    open: async (path, mode) => this.watched(await this.step(realFileSystem.open(path, mode))),
    rename: (from, to) => this.step(realFileSystem.rename(from, to)),
    remove: (path) => this.step(realFileSystem.remove(path)),
    link: (from, to) => this.step(realFileSystem.link(from, to)),
    replace: (path, content) =>
      this.step(realFileSystem.replace(path, content).then(() => this.sync(fs.statSync(path).ino))),
    syncDirectory: async (directory) => {
      if (this.root !== null) this.syncedEntries.set(directory, this.entries().get(directory) ?? new Map());
      this.takeImages();
    },
  };

  /** Begins to record. Everything below `root` counts as synced, except the content of `unsynced`. */
  begin(root: string, unsynced?: string): void {
    this.root = root;
    for (const [directory, entries] of this.entries()) {
      this.syncedEntries.set(directory, entries);
      for (const [path, inode] of entries) if (path !== unsynced) this.sync(inode);
    }
  }

  /** The different images since the last call. The first image of the next call is one of the present moment. */
  take(): CrashImage[] {
    const images = [...this.images.values()];
    this.images.clear();
    this.takeImages();
    return images;
  }

  /** Stops recording, and returns the different images. */
  end(): CrashImage[] {
    this.root = null;
    for (const descriptor of this.descriptors.values()) fs.closeSync(descriptor);
    return [...this.images.values()];
  }

  private async step<T>(operation: Promise<T>): Promise<T> {
    const result = await operation;
    this.takeImages();
    return result;
  }

  private watched(file: BlockFile): BlockFile {
    const then = (done: (error: Error | null) => void) => (error: Error | null) => {
      this.takeImages();
      done(error);
    };
    return {
      descriptor: file.descriptor,
      idle: () => file.idle(),
      read: (into, position, done) => file.read(into, position, done),
      readCached: (into, position) => file.readCached(into, position),
      advise: (...advice) => file.advise(...advice),
      write: (pieces, position, done, next) => file.write(pieces, position, then(done), next),
      sync: (done) => {
        this.sync(fs.fstatSync(file.descriptor).ino);
        then(done)(null);
      },
      truncate: (lengthBytes) => this.step(file.truncate(lengthBytes)),
      sizeBytes: () => file.sizeBytes(),
      close: () => file.close(),
    };
  }

  private sync(inode: number): void {
    if (this.root === null) return;
    this.entries();
    this.syncedBytes.set(inode, this.bytesOf(inode));
  }

  private bytesOf(inode: number): Buffer {
    const descriptor = this.descriptors.get(inode)!;
    const bytes = Buffer.alloc(fs.fstatSync(descriptor).size);
    fs.readSync(descriptor, bytes, 0, bytes.length, 0);
    return bytes;
  }

  /** The entries of each directory that has files now. Opens the new inodes. */
  private entries(): Map<string, Entries> {
    const all = new Map<string, Map<string, number>>();
    for (const name of fs.readdirSync(this.root!, { recursive: true, encoding: 'utf8' }).sort()) {
      const path = join(this.root!, name);
      const stats = fs.statSync(path);
      if (!stats.isFile() || name.endsWith('in_use.lock')) continue;
      all.set(dirname(path), (all.get(dirname(path)) ?? new Map()).set(path, stats.ino));
      if (!this.descriptors.has(stats.ino)) this.descriptors.set(stats.ino, fs.openSync(path, 'r'));
    }
    return all;
  }

  private takeImages(): void {
    const { root } = this;
    if (root === null) return;
    const now = this.entries();
    let trees: (readonly [string, number])[][] = [[]];
    for (const directory of new Set([...this.syncedEntries.keys(), ...now.keys()])) {
      const [synced, current] = [[...(this.syncedEntries.get(directory) ?? [])], [...(now.get(directory) ?? [])]];
      const states = String(synced) === String(current) ? [current] : [synced, current];
      trees = trees.flatMap((tree) => states.map((state) => [...tree, ...state]));
    }
    const inodesOf = (entries: Iterable<Entries>) => new Set([...entries].flatMap((each) => [...each.values()]));
    const named = inodesOf(now.values());
    const kept = [...inodesOf(this.syncedEntries.values())].filter((inode) => named.has(inode));
    for (const tree of trees) {
      if (!kept.every((inode) => tree.some(([, each]) => each === inode))) continue;
      // Files in `tmp` are removed at start, whatever they contain. The catalog has a checksum for each record.
      const matters = tree.filter(([path]) => !/\/tmp\/|rfs-digests/.test(path)).map(([, inode]) => inode);
      for (const contents of this.contentsOf(new Set(matters))) {
        const bytesOf = (inode: number) => contents.get(inode) ?? this.syncedBytes.get(inode) ?? Buffer.alloc(0);
        const image = new Map(tree.map(([path, inode]) => [relative(root, path), { inode, bytes: bytesOf(inode) }]));
        this.images.set(
          String([...image].map(([path, { inode, bytes }]) => `${path} ${inode} ${crc32c(bytes)}`)),
          image,
        );
      }
    }
  }

  /** All combinations of what a power loss may leave of these files. */
  private contentsOf(inodes: ReadonlySet<number>): Map<number, Buffer>[] {
    let combinations = [new Map<number, Buffer>()];
    for (const inode of inodes) {
      const [synced, present] = [this.syncedBytes.get(inode) ?? Buffer.alloc(0), this.bytesOf(inode)];
      const versions = synced.equals(present) ? [present] : [synced, present, Buffer.concat([synced], present.length)];
      combinations = combinations.flatMap((others) => versions.map((bytes) => new Map([...others, [inode, bytes]])));
    }
    return combinations;
  }
}

/** Creates the files of an image below an empty directory. */
export function restoreCrashImage(image: CrashImage, root: string): void {
  const first = new Map<number, string>();
  for (const [name, { inode, bytes }] of image) {
    const path = join(root, name);
    fs.mkdirSync(dirname(path), { recursive: true });
    const linked = first.get(inode);
    if (linked === undefined) fs.writeFileSync(path, bytes);
    else fs.linkSync(linked, path);
    first.set(inode, path);
  }
}
