import type { Timer } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import type { DfsClient, DfsInputStream, DfsOutputStream } from '@rfs/client/dfs';
import { ErrnoError, Serial } from '../fuse/index.js';
import type { Cursor } from './cursor.js';
import type { Inode } from './inodes.js';
import type { FileDeps } from './replacement.js';
import { Writer } from './writer.js';

/** Appended bytes become visible on other machines after this time, also when the program never flushes. */
const FLUSH_MS = 1000;

/** The blocks of the file at one moment. */
interface View {
  readonly input: DfsInputStream;
  /** Somebody who may read the file. */
  readonly client: DfsClient;
  readonly modifiedMs: number;
}

/** What all handles of one file share. Its calls run one after the other. */
export class OpenFile {
  readonly inode: Inode;
  handles = 0;
  private readonly deps: FileDeps;
  private readonly serial = new Serial();
  private readonly writer: Writer;
  private view: View | undefined;
  /** True when this mount has changed the file since the view was made. */
  private isViewOld = false;
  private flushTimer: Timer | undefined;

  /** @param created the stream of a file that is new */
  constructor(inode: Inode, deps: FileDeps, created?: DfsOutputStream) {
    this.inode = inode;
    this.deps = deps;
    this.writer = new Writer(inode, deps, created);
  }

  /** True while somebody else writes the file. Then its length changes without an event. */
  get isGrowing(): boolean {
    return this.view?.input.isClosed === false && !this.isViewOld && this.writer.lengthBytes === undefined;
  }

  /** True while changes wait to be published. */
  get hasUnpublished(): boolean {
    return this.writer.replacement?.modifiedMs !== undefined;
  }

  /** True when the file is deleted, and lives on in the spool. */
  get isUnlinked(): boolean {
    return this.writer.replacement?.isUnlinked ?? false;
  }

  get lengthBytes(): number {
    return this.writer.lengthBytes ?? this.inode.lengthBytes;
  }

  get modifiedMs(): number {
    return this.writer.replacement?.modifiedMs ?? this.inode.status.modifiedMs;
  }

  /** Checks that the user may read, and finds the current blocks. */
  openForReading(client: DfsClient): Promise<DfsInputStream> {
    return this.serial.run(() => this.newView(client));
  }

  /** Reads with everything that was written through this mount. */
  async read(client: DfsClient, cursor: Cursor, offset: number, sizeBytes: number): Promise<Uint8Array> {
    const { writer } = this;
    const readSpooled = async () => {
      if (writer.replacement?.isSpooled === false) {
        // Reading would publish the unfinished content.
        if (writer.isReplacedByOther(client)) throw new ErrnoError('EBUSY', 'another user is rewriting the file');
        await this.changing(() => writer.sync(client));
      }
      return writer.replacement?.read(offset, sizeBytes);
    };
    const spooled = writer.replacement && (await this.serial.run(readSpooled));
    if (spooled !== undefined) return spooled;
    const input = this.view === undefined || this.isViewOld ? await this.openForReading(client) : this.view.input;
    return cursor.read(input, offset, sizeBytes);
  }

  /** Asks for the status, and for the blocks if they have changed. */
  refresh(client: DfsClient): Promise<void> {
    return this.serial.run(async () => {
      const { inode, writer, view } = this;
      if (this.isUnlinked) return;
      const [isOutdated] = await Promise.all([writer.replacement?.isOutdated(client), inode.refresh(client)]);
      if (isOutdated) await writer.dropReplacement();
      if (view === undefined || writer.lengthBytes !== undefined) return;
      // An append changes neither the time nor the length until the file is closed.
      const input = await view.client.open(inode.address).catch((error) => {
        // A handle may go on reading what it has, when the permission is taken away.
        if (!(error instanceof FailureError && error.failure.code === 'AccessControlException')) throw error;
      });
      if (input === undefined) return;
      inode.sawBlocks(input);
      const { modifiedMs } = inode.status;
      const isSame = !this.isViewOld && view.modifiedMs === modifiedMs && view.input.lengthBytes === input.lengthBytes;
      // Readers keep their streams as long as the view stays.
      if (!(isSame && input.isClosed && view.input.isClosed)) this.view = { input, client: view.client, modifiedMs };
      this.isViewOld = false;
    });
  }

  /** @param offset undefined for O_APPEND */
  write(client: DfsClient, offset: number | undefined, bytes: Uint8Array): Promise<void> {
    return this.serial.run(async () => {
      await this.changing(() => this.writer.write(client, offset, bytes));
      // Each flush of an erasure-coded file would begin a new block group.
      if (this.inode.status.isErasureCoded) return;
      this.flushTimer ??= this.deps.clock.setTimer(FLUSH_MS, () => this.flushLate());
    });
  }

  /** Shortens the file, or adds zeros. Like a write, this may need `sync` or `complete`. */
  resize(client: DfsClient, lengthBytes: number): Promise<void> {
    return this.serial.run(() => this.changing(() => this.writer.resize(client, lengthBytes)));
  }

  sync(client: DfsClient): Promise<void> {
    return this.serial.run(() => this.changing(() => this.writer.sync(client)));
  }

  /** Makes all changes durable and gives the lease back, which sets the modification time. More writes may follow. */
  complete(client: DfsClient): Promise<void> {
    return this.serial.run(() => this.changing(() => this.writer.complete(client)));
  }

  beginWriting(): void {
    this.writer.handles++;
  }

  /** A handle that writes is released. */
  async endWriting(client: DfsClient): Promise<void> {
    if (--this.writer.handles > 0) return;
    this.flushTimer?.cancel();
    this.flushTimer = undefined;
    await this.serial.run(() => this.changing(() => this.writer.end(client)));
  }

  /** After the last handle. */
  close(): Promise<void> {
    return this.serial.run(() => this.writer.dropReplacement());
  }

  /**
   * Runs a call that takes the name of the file. If the file is gone then, its handles go on in the spool.
   * @param remove returns true if the file is gone
   */
  unlink(client: DfsClient, remove: () => Promise<boolean>): Promise<void> {
    return this.serial.run(async () => {
      const { writer } = this;
      // A file that cannot be spooled is deleted all the same. Its handles then fail.
      const [spooling] = await Promise.allSettled([writer.spoolForUnlink(this.view?.client ?? client)]);
      const copy = spooling.status === 'fulfilled' ? spooling.value : undefined;
      try {
        if (await remove()) await writer.unlinked(copy);
      } finally {
        if (copy !== writer.replacement) await copy?.close();
      }
    });
  }

  private changing(work: () => Promise<void>): Promise<void> {
    return work().finally(() => {
      this.isViewOld = true;
    });
  }

  private async newView(client: DfsClient): Promise<DfsInputStream> {
    await this.writer.flush();
    const input = await client.open(this.inode.address);
    this.inode.sawBlocks(input);
    this.view = { input, client, modifiedMs: this.inode.status.modifiedMs };
    this.isViewOld = false;
    return input;
  }

  private flushLate(): void {
    this.flushTimer = undefined;
    // The writer keeps an error for the next write, fsync or close.
    this.serial.run(() => this.writer.flush()).catch(() => undefined);
  }
}
