import { posix } from 'node:path';
import type { DfsClient, FileStatus } from '@rfs/client/dfs';
import type { Dir, Dirent, ListOptions, Stats } from '../api/index.js';
import {
  checkOptions,
  EntryTypePredicates,
  ErrnoRefusal,
  errorCodeOf,
  type Session,
  toNodeStats,
} from '../session/index.js';

/** An entry in a listing. */
export class HdfsDirent extends EntryTypePredicates implements Dirent {
  readonly name: string;
  readonly parentPath: string;
  readonly stats: Stats;

  constructor(status: FileStatus) {
    super();
    this.name = posix.basename(status.path);
    this.parentPath = posix.dirname(status.path);
    this.stats = toNodeStats(status);
  }

  protected modeBits(): number {
    return this.stats.mode;
  }
}

/** The entries of the directory at an absolute path. A subdirectory that is deleted before it is listed counts as empty. */
export async function* listDirectoryEntries(
  client: DfsClient,
  path: string,
  recursive = false,
): AsyncGenerator<FileStatus, void> {
  for await (const status of client.list(path)) {
    // HDFS lists a file as its own only entry.
    if (status.path === path) throw new ErrnoRefusal('ENOTDIR', 'not a directory');
    yield status;
    if (!recursive || status.kind !== 'directory') continue;
    try {
      yield* listDirectoryEntries(client, status.path, true);
    } catch (error) {
      if (errorCodeOf(error) !== 'ENOENT') throw error;
    }
  }
}

/** Begins a listing. Its first page is read at once, so that a wrong path fails here, as in `node:fs`. */
export async function openDirectory(session: Session, path: string, options: ListOptions | undefined): Promise<Dir> {
  const { recursive, signal } = checkOptions(options, ['recursive']);
  async function* dirents(): AsyncGenerator<Dirent, void> {
    for await (const status of listDirectoryEntries(session.clientFor(signal), session.resolve(path), recursive))
      yield new HdfsDirent(status);
  }
  const rest = session.iterate({ syscall: 'opendir', path }, signal, dirents());
  const first = await rest.next();
  const all = (async function* () {
    if (!first.done) yield first.value;
    yield* rest;
  })();
  const close = async (): Promise<void> => void (await all.return());
  return {
    path,
    read: async () => (await all.next()).value ?? null,
    close,
    [Symbol.asyncIterator]: () => all,
    [Symbol.asyncDispose]: close,
  };
}
