import { crc32c } from '@rfs/base/checksum';
import { PeriodicTask } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import { MAX_RAFT_SNAPSHOT_CHUNK_BYTES, type RaftSnapshotChunk, type RaftSnapshotOffer } from './contract.js';
import { createRaftSnapshot, type LocalRaftSnapshot, type RaftSnapshotSourceOptions } from './create-snapshot.js';

type OfferDone = (result: RaftSnapshotOffer | Failure) => void;

/** A member that waits for a snapshot that contains at least `index`. */
interface Waiter {
  readonly index: LogIndex;
  readonly done: OfferDone;
  /** True if the request arrived while a snapshot was being created, so that the snapshot may not include `index`. */
  readonly isLate: boolean;
}

interface CachedSnapshot extends LocalRaftSnapshot {
  usedMs: number;
  /** The whole snapshot was read. The reader is now installing it. */
  isRead: boolean;
}

/** A snapshot that was not read for this long is removed. Then the log no longer has to keep the entries after it. */
const KEEP_MS = 60_000;
/**
 * Installing a snapshot may take this multiple of the time to read it. The receiver sends no requests while it
 * installs.
 */
const INSTALL_FACTOR = 4;
/** The maximum age of an existing snapshot that is offered to new requests. */
const FRESH_MS = 30_000;
const SWEEP_MS = 5000;

/**
 * The sender's side of a snapshot transfer. A snapshot is a hot copy of this node's store. It is made on request, and
 * kept while it is being read.
 */
export class RaftSnapshotSource {
  private readonly options: RaftSnapshotSourceOptions;
  private snapshots: CachedSnapshot[] = [];
  private waiting: Waiter[] = [];
  private making = false;
  private readonly sweeper: PeriodicTask;
  private closed = false;

  /** Removes everything in the directory of the snapshots. */
  constructor(options: RaftSnapshotSourceOptions) {
    this.options = options;
    this.sweeper = new PeriodicTask(options.clock, SWEEP_MS, () => this.sweep());
    options.engine.discard(options.directory);
  }

  /** Returns a snapshot that contains at least `index`. An existing snapshot is used if it is recent. */
  offer(index: LogIndex, done: OfferDone): void {
    if (!this.options.isTrusted()) {
      done(failure('RetriableException', 'The namespace of this member is damaged or disputed'));
      return;
    }
    const nowMs = this.options.clock.monotonicMs();
    const newest = this.snapshots[this.snapshots.length - 1];
    if (newest !== undefined && newest.offer.mark.index >= index && nowMs - newest.madeMs < FRESH_MS) {
      newest.usedMs = nowMs;
      done(newest.offer);
      return;
    }
    this.waiting.push({ index, done, isLate: this.making });
    if (!this.making) this.make();
  }

  /** Reads up to {@link MAX_RAFT_SNAPSHOT_CHUNK_BYTES} of the snapshot `id` from `offset` on. */
  read(id: number, offset: number): RaftSnapshotChunk | Failure {
    const copy = this.snapshots.find(({ offer }) => offer.id === id);
    if (copy === undefined) return failure('FileNotFoundException', `Snapshot ${id} no longer exists`);
    copy.usedMs = this.options.clock.monotonicMs();
    const rest = Math.max(0, copy.offer.lengthBytes - offset);
    const data = Buffer.allocUnsafeSlow(Math.min(MAX_RAFT_SNAPSHOT_CHUNK_BYTES, rest));
    copy.file.readSync(data, offset);
    if (data.length === rest) copy.isRead = true;
    return { data, checksum: crc32c(data) };
  }

  close(): void {
    this.closed = true;
    this.sweeper.stop();
    this.revoke();
    this.respond(new Error('the namenode is stopping'));
  }

  /** Removes all snapshots, which ends their transfers. */
  revoke(): void {
    for (const copy of this.snapshots) this.drop(copy);
    this.snapshots = [];
  }

  private make(): void {
    this.making = true;
    const isWanted = (): boolean => !this.closed;
    createRaftSnapshot(this.options, isWanted, (result) => {
      this.making = false;
      if (result instanceof Error) this.respond(result);
      else if (this.closed || !this.options.isTrusted()) {
        this.drop(result);
        this.respond(new Error('the copy must not be used'));
      } else {
        this.snapshots.push({ ...result, usedMs: result.madeMs, isRead: false });
        this.sweeper.start();
        this.respond(result.offer);
      }
    });
  }

  /**
   * Responds to the waiting requests after a snapshot was created or has failed. A request that arrived during the copy
   * and needs a later index waits for another snapshot.
   */
  private respond(result: RaftSnapshotOffer | Error): void {
    const waiters = this.waiting;
    this.waiting = [];
    for (const { index, done, isLate } of waiters) {
      if (result instanceof Error) done(failure('IOException', result.message));
      else if (result.mark.index >= index) done(result);
      else if (isLate) this.waiting.push({ index, done, isLate: false });
      else done(failure('RetriableException', `Entry ${index} is not in this state yet`));
    }
    if (this.waiting.length > 0 && !this.making) this.make();
  }

  private sweep(): void {
    const nowMs = this.options.clock.monotonicMs();
    const old = this.snapshots.filter((copy) => nowMs - copy.usedMs >= keepMs(copy));
    this.snapshots = this.snapshots.filter((copy) => !old.includes(copy));
    for (const copy of old) this.drop(copy);
    if (this.snapshots.length === 0) this.sweeper.stop();
  }

  private drop(copy: LocalRaftSnapshot): void {
    copy.release();
    copy.file.close();
    this.options.engine.discard(copy.directory);
  }
}

/** How long a snapshot is kept after it was last read. */
function keepMs({ madeMs, usedMs, isRead }: CachedSnapshot): number {
  return isRead ? KEEP_MS + INSTALL_FACTOR * (usedMs - madeMs) : KEEP_MS;
}
