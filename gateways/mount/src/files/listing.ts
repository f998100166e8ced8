import type { Clock } from '@rfs/base/env';
import type { DfsClient, FileStatus } from '@rfs/client/dfs';
import { directoryEntryBytes } from '../fuse/index.js';
import type { Inode, InodeTable } from './inodes.js';
import { isStagedFile, removeAbandonedStagedFile } from './staging.js';

export interface ListingEntry {
  readonly name: string;
  readonly status: FileStatus;
}

/**
 * The entries of one open directory, by position. Only one page of the namenode's listing is held in memory, however
 * large the directory is.
 */
export class OpenDirectoryListing {
  /** The version of the inode table when the listing began. */
  version = 0;
  private readonly directory: Inode;
  private readonly client: DfsClient;
  private readonly inodes: InodeTable;
  private readonly clock: Clock;
  private source: AsyncGenerator<ListingEntry, void> | undefined;
  /** The entries of the last reply. The kernel requests again those that did not fit into the program's buffer. */
  private window: ListingEntry[] = [];
  private windowOffset = 0;

  constructor(directory: Inode, client: DfsClient, inodes: InodeTable, clock: Clock) {
    this.directory = directory;
    this.client = client;
    this.inodes = inodes;
    this.clock = clock;
  }

  /** The entries from position `offset` on that fit into a reply of `sizeBytes`. Position 0 lists the directory anew. */
  async read(offset: number, sizeBytes: number): Promise<ListingEntry[]> {
    const source =
      this.source === undefined || offset === 0 || offset < this.windowOffset ? this.rewind() : this.source;
    // After an error, the next read must begin again.
    this.source = undefined;
    const found: ListingEntry[] = [];
    let usedBytes = 0;
    let at = this.windowOffset;
    for (const known = this.window.values(); usedBytes <= sizeBytes; at++) {
      const entry = known.next().value ?? (await source.next()).value;
      if (entry === undefined) break;
      if (at < offset) continue;
      found.push(entry);
      usedBytes += directoryEntryBytes(entry.name);
    }
    this.window = [...found, ...this.window.slice(at - this.windowOffset)];
    this.windowOffset = at - found.length;
    this.source = source;
    return usedBytes > sizeBytes ? found.slice(0, -1) : found;
  }

  private rewind(): AsyncGenerator<ListingEntry, void> {
    this.version = this.inodes.version;
    this.window = [];
    this.windowOffset = 0;
    return this.entries();
  }

  private async *entries(): AsyncGenerator<ListingEntry, void> {
    const { directory } = this;
    yield { name: '.', status: directory.status };
    yield { name: '..', status: (directory.place?.parent ?? directory).status };
    for await (const status of this.client.list(directory.address)) {
      if (isStagedFile(status)) await removeAbandonedStagedFile(this.client, status, this.clock);
      else yield { name: status.path.slice(directory.address.length + 1), status };
    }
  }
}
