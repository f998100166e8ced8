import { type Clock, pause, type Timer } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import type { DfsClient, DfsInputStream, DfsOutputStream } from '@rfs/client/dfs';
import { ErrnoError, Serial } from '../fuse/index.js';
import { Appender } from './appender.js';
import type { Inode } from './inodes.js';

/** Written bytes become visible on other machines after this time, also when the program never flushes. */
const FLUSH_MS = 1000;
/** After a truncate inside a block, the datanodes shorten their replicas. They get this order with a heartbeat. */
const RECOVERY_POLL_MS = 50;
const RECOVERY_TIMEOUT_MS = 60_000;
const NO_BYTES = new Uint8Array(0);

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
  writingHandles = 0;
  private readonly clock: Clock;
  private readonly serial = new Serial();
  private readonly appender: Appender;
  private view: View | undefined;
  /** True when this mount has changed the file since the view was made. */
  private isViewOld = false;
  private flushTimer: Timer | undefined;

  /** @param created the stream of a file that is new */
  constructor(inode: Inode, clock: Clock, created?: DfsOutputStream) {
    this.inode = inode;
    this.clock = clock;
    this.appender = new Appender(inode, created);
  }

  /** True while somebody else writes the file. Then its length changes without an event. */
  get isGrowing(): boolean {
    return this.view?.input.isClosed === false && !this.isViewOld && this.appender.lengthBytes === undefined;
  }

  /** The namenode does not know how much of the last block a writer has written. */
  get lengthBytes(): number {
    const visibleBytes = this.isGrowing ? this.view?.input.lengthBytes : undefined;
    return this.appender.lengthBytes ?? visibleBytes ?? this.inode.status.lengthBytes;
  }

  /** Checks that the user may read, and finds the current blocks. */
  openForReading(client: DfsClient): Promise<DfsInputStream> {
    return this.serial.run(() => this.newView(client));
  }

  /** The blocks with everything that was written through this mount. */
  async input(client: DfsClient): Promise<DfsInputStream> {
    return this.view === undefined || this.isViewOld ? this.openForReading(client) : this.view.input;
  }

  /** Asks for the status, and for the blocks if they have changed. */
  refresh(client: DfsClient): Promise<void> {
    return this.serial.run(async () => {
      await this.inode.refresh(client);
      const { view } = this;
      if (view === undefined || this.appender.lengthBytes !== undefined) return;
      const { modifiedMs, lengthBytes } = this.inode.status;
      // An append changes neither the time nor the length until the file is closed.
      const input = await view.client.open(this.inode.address).catch((error) => {
        // A handle may go on reading what it has, when the permission is taken away.
        if (error instanceof FailureError && error.failure.code === 'AccessControlException') return view.input;
        throw error;
      });
      const isSame = !this.isViewOld && view.modifiedMs === modifiedMs && view.input.lengthBytes === lengthBytes;
      // Readers keep their streams as long as the view stays.
      if (!(isSame && input.isClosed && view.input.isClosed)) this.view = { input, client: view.client, modifiedMs };
      this.isViewOld = false;
    });
  }

  /** @param offset undefined for O_APPEND */
  write(client: DfsClient, offset: number | undefined, bytes: Uint8Array): Promise<void> {
    return this.serial.run(async () => {
      await this.appender.write(client, offset, bytes);
      this.isViewOld = true;
      // Each flush of an erasure-coded file would begin a new block group.
      if (!this.inode.status.isErasureCoded) this.flushTimer ??= this.clock.setTimer(FLUSH_MS, () => this.flushLate());
    });
  }

  sync(client: DfsClient): Promise<void> {
    return this.serial.run(() => this.appender.sync(client));
  }

  /**
   * Gives the lease back, which sets the modification time. close(2) may close only a copy of the descriptor, as a shell
   * does. Then the next write appends to the file.
   */
  complete(): Promise<void> {
    return this.serial.run(() => this.appender.close());
  }

  /** After the last handle that writes. */
  endWriting(): Promise<void> {
    this.flushTimer?.cancel();
    this.flushTimer = undefined;
    return this.serial.run(() => this.appender.close().finally(() => this.appender.reset()));
  }

  /** The file was deleted through this mount. Nobody needs its bytes, so closing it does not fail. */
  discard(): Promise<void> {
    return this.serial.run(async () => this.appender.abort());
  }

  /** Shortens the file, or adds zeros. */
  resize(client: DfsClient, lengthBytes: number): Promise<void> {
    return this.serial.run(async () => {
      const { appender, inode } = this;
      if (lengthBytes === appender.lengthBytes) return;
      await appender.close();
      await inode.refresh(client);
      this.isViewOld = true;
      if (lengthBytes > inode.status.lengthBytes) {
        await appender.write(client, lengthBytes, NO_BYTES);
        return appender.close();
      }
      // The namenode knows whether somebody else has written more. But it truncates no erasure-coded file.
      if (inode.status.isErasureCoded && lengthBytes === inode.status.lengthBytes) return;
      if (!(await inode.withOwnerWrite(client, () => client.truncate(inode.address, lengthBytes))))
        await this.recovered(client);
      inode.status = { ...inode.status, lengthBytes };
    });
  }

  private async newView(client: DfsClient): Promise<DfsInputStream> {
    if (this.appender.hasUnflushed) await this.appender.flush();
    const input = await client.open(this.inode.address);
    this.view = { input, client, modifiedMs: this.inode.status.modifiedMs };
    this.isViewOld = false;
    return input;
  }

  private flushLate(): void {
    this.flushTimer = undefined;
    // The appender keeps an error for the next write, fsync or close.
    this.serial.run(() => this.appender.flush()).catch(() => undefined);
  }

  private async recovered(client: DfsClient): Promise<void> {
    const endMs = this.clock.monotonicMs() + RECOVERY_TIMEOUT_MS;
    while (!(await client.isFileClosed(this.inode.address))) {
      if (this.clock.monotonicMs() > endMs)
        throw new ErrnoError('EIO', 'the datanodes have not truncated the last block');
      await pause(this.clock, RECOVERY_POLL_MS);
    }
  }
}
