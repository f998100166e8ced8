import { RecordedDirectory, type RecordedFileOrDirectory } from './recorded-directory.js';
import { RecordedFile } from './recorded-file.js';

/** Types of records, as `tools/testing/clients/disks/record_disk.c` writes them. */
const Type = {
  start: 1,
  open: 2,
  makeDirectory: 3,
  write: 4,
  cut: 5,
  rename: 6,
  remove: 7,
  syncBegins: 8,
  syncEnds: 9,
  syncedWrite: 10,
  syncedWriteEnds: 11,
  syncOfAllBegins: 12,
  link: 13,
} as const;

const RARE: ReadonlySet<number> = new Set([
  Type.start,
  Type.open,
  Type.makeDirectory,
  Type.cut,
  Type.rename,
  Type.remove,
]);

/** The path for which `forgets` leaves out the syncs of the whole file system. */
export const WHOLE_FILE_SYSTEM = '*';

/** After the length: type, handle and number. */
const HEAD_BYTES = 17;

interface Sync {
  readonly node: RecordedFileOrDirectory;
  readonly position: number;
}

/**
 * The content of a directory, rebuilt from a record of system calls, one record after the other. When a sync has finished,
 * everything that was recorded for its file before the sync began is durable.
 */
export class RecordedDisk {
  readonly root = new RecordedDirectory();
  /** All files that ever existed, by the path under which they were created. If there were several, the last one. */
  readonly files = new Map<string, RecordedFile>();
  /** The position after the last processed record. */
  offset = 0;
  /** Number of processed records. */
  records = 0;
  private readonly record: Buffer;
  private readonly under: string;
  private readonly forgets: (path: string) => boolean;
  private readonly open = new Map<number, RecordedFileOrDirectory | null>();
  private readonly paths = new Map<number, string>();
  private readonly syncs = new Map<number, readonly Sync[]>();

  /**
   * @param under the path of the directory that was recorded
   * @param forgets plants a bug: for matching paths, syncs and synchronous writes do not make anything durable
   */
  constructor(record: Buffer, under: string, forgets: (path: string) => boolean = () => false) {
    this.record = record;
    this.under = under;
    this.forgets = forgets;
  }

  /** Processes all records that end at or before `limit`. */
  advance(limit: number): void {
    for (let next = this.next(); next !== undefined && next <= limit; next = this.next()) this.take(next);
  }

  /** The end of each record, and whether records of its type are rare in a run. */
  static *boundaries(record: Buffer): Iterable<{ readonly end: number; readonly rare: boolean }> {
    for (let offset = 0; offset + 4 <= record.length;) {
      const type = record[offset + 4] as number;
      offset += 4 + record.readUInt32LE(offset);
      yield { end: offset, rare: RARE.has(type) };
    }
  }

  private next(): number | undefined {
    const { record, offset } = this;
    return offset + 4 > record.length ? undefined : offset + 4 + record.readUInt32LE(offset);
  }

  private take(end: number): void {
    const { record } = this;
    const start = this.offset + 4;
    this.offset = end;
    this.records++;
    const handle = Number(record.readBigUInt64LE(start + 1));
    const number = Number(record.readBigUInt64LE(start + 9));
    const rest = record.subarray(start + HEAD_BYTES, end);
    switch (record[start]) {
      case Type.start:
        this.open.clear();
        this.syncs.clear();
        break;
      case Type.open:
        this.opened(handle, texts(rest)[0] as string);
        break;
      case Type.makeDirectory:
        this.parentOf(texts(rest)[0] as string, (directory, name) => directory.add(name, new RecordedDirectory()));
        break;
      case Type.write:
        this.fileOf(handle)?.write(Number(rest.readBigInt64LE(0)), rest.subarray(8));
        break;
      case Type.cut:
        this.fileOf(handle)?.cut(Number(rest.readBigUInt64LE(0)));
        break;
      case Type.rename:
        this.renamed(...(texts(rest) as [string, string]));
        break;
      case Type.link:
        this.linked(...(texts(rest) as [string, string]));
        break;
      case Type.remove:
        this.parentOf(texts(rest)[0] as string, (directory, name) => directory.remove(name));
        break;
      case Type.syncBegins:
        this.syncBegins(handle, number);
        break;
      case Type.syncOfAllBegins:
        if (!this.forgets(WHOLE_FILE_SYSTEM)) this.syncs.set(number, syncsOfTree(this.root));
        break;
      case Type.syncEnds:
        for (const { node, position } of this.syncs.get(number) ?? []) node.synced(position);
        this.syncs.delete(number);
        break;
      case Type.syncedWrite:
        this.fileOf(handle)?.write(Number(rest.readBigInt64LE(0)), rest.subarray(8), number);
        break;
      case Type.syncedWriteEnds:
        if (!this.isForgotten(handle)) this.fileOf(handle)?.wrote(number);
        break;
      default:
        throw new Error(`a record of type ${record[start]} at ${start}`);
    }
  }

  private opened(handle: number, path: string): void {
    this.paths.set(handle, path);
    if (path === this.under) {
      this.open.set(handle, this.root);
      return;
    }
    this.parentOf(path, (directory, name) => {
      let node = directory.current().get(name);
      if (node === undefined) {
        node = new RecordedFile();
        directory.add(name, node);
        this.files.set(path, node);
      }
      this.open.set(handle, node);
    });
  }

  private renamed(from: string, to: string): void {
    this.parentOf(from, (directory, name) => {
      this.parentOf(to, (other, newName) => {
        if (directory === other) return directory.rename(name, newName);
        // POSIX does not promise that both halves survive together.
        other.add(newName, directory.current().get(name) as RecordedFileOrDirectory);
        directory.remove(name);
      });
    });
  }

  private linked(from: string, to: string): void {
    this.parentOf(from, (directory, name) => {
      this.parentOf(to, (other, newName) => other.add(newName, directory.current().get(name) as RecordedFile));
    });
  }

  private syncBegins(handle: number, number: number): void {
    const node = this.open.get(handle);
    if (node && !this.isForgotten(handle)) this.syncs.set(number, [{ node, position: node.position }]);
  }

  private isForgotten(handle: number): boolean {
    return this.forgets((this.paths.get(handle) as string).slice(this.under.length + 1));
  }

  private fileOf(handle: number): RecordedFile | undefined {
    const node = this.open.get(handle);
    return node instanceof RecordedFile ? node : undefined;
  }

  /** Calls `action` with the parent directory of a path and the last name in the path. */
  private parentOf(path: string, action: (directory: RecordedDirectory, name: string) => void): void {
    const names = path
      .slice(this.under.length)
      .split('/')
      .filter((name) => name !== '');
    const last = names.pop();
    let directory: RecordedFileOrDirectory | undefined = this.root;
    for (const name of names)
      directory = directory instanceof RecordedDirectory ? directory.current().get(name) : undefined;
    if (last === undefined || !(directory instanceof RecordedDirectory)) throw new Error(`${path} has no directory`);
    action(directory, last);
  }
}

function syncsOfTree(node: RecordedFileOrDirectory): Sync[] {
  const children = node instanceof RecordedDirectory ? [...node.current().values()] : [];
  return [{ node, position: node.position }, ...children.flatMap(syncsOfTree)];
}

function texts(bytes: Buffer): string[] {
  return bytes.toString('utf8').split('\0').slice(0, -1);
}
