import { Blake3, crc32c } from '@rfs/base/checksum';
import type { Clock, Disk, DiskFile, Timer } from '@rfs/base/env';
import { type Backoff, backoffDelayMs, type Failure, isFailure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import type { PeerId, RaftSnapshotMeta } from '../raft/index.js';
import type { RaftSnapshotRequirement, StateTransfer } from '../replicator/index.js';
import type {
  RaftSnapshotChunk,
  RaftSnapshotOffer,
  RaftSnapshotStore,
  RaftSnapshotTransport,
  StateTransferObstacle,
} from './contract.js';
import {
  commitInstalledSnapshotRecord,
  findStaleStateDirectories,
  prepareInstalledSnapshotRecord,
  stateDirectoryName,
} from './installed-snapshot.js';

export interface RaftSnapshotFetcherOptions {
  readonly disk: Disk;
  /** The node's own directory. */
  readonly directory: string;
  readonly engine: RaftSnapshotStore;
  readonly transport: RaftSnapshotTransport;
  readonly clock: Clock;
  readonly log: Pick<Logger, 'info' | 'warn'>;
}

/** The received part of a snapshot. It is kept when the connection breaks. */
interface Download {
  readonly from: PeerId;
  readonly offer: RaftSnapshotOffer;
  readonly path: string;
  readonly name: string;
  readonly file: DiskFile;
  readonly hasher: Blake3;
  /** The number of bytes that were written and hashed. */
  offset: number;
  /** The chunk at `offset`, which is being written now. */
  writing: Uint8Array | null;
  /** The chunk after that one, already received. */
  ahead: Uint8Array | null;
  /** Another chunk was requested. */
  reading: boolean;
}

const NOTHING = { writing: null, ahead: null, reading: false };

type Done = (got: RaftSnapshotMeta | null | Error) => void;

/** The requested state, and the member that has it. */
interface Request {
  readonly requirement: RaftSnapshotRequirement;
  readonly from: PeerId;
  readonly done: Done;
}

/** The retry interval after a lost connection. */
const RETRY_MS = 200;
/** The transfer is aborted when nothing has arrived for this long. The received part is kept for the next attempt. */
const GIVE_UP_MS = 5000;
/** The pause after an obstacle, because each attempt may copy a whole store. */
const BACKOFF: Backoff = { firstMs: 1000, maxMs: 30_000 };

/**
 * Fetches a snapshot from another member in checksummed chunks, into a separate directory next to the current state.
 * After a lost connection the transfer resumes with the same snapshot. The next start of the node uses the fetched
 * snapshot only if it is complete and durable, its digest matches, and it was accepted.
 */
export class RaftSnapshotFetcher implements StateTransfer {
  /** What has ended the last attempt, until a download begins. */
  obstacle: StateTransferObstacle | undefined;
  private failures = { count: 0, retryMs: 0 };
  /** The size of the last offer. While that does not fit, no member is asked to make another snapshot. */
  private offeredBytes = 0;
  private readonly options: RaftSnapshotFetcherOptions;
  private download: Download | null = null;
  private fetched: { readonly path: string; readonly mark: RaftSnapshotMeta } | null = null;
  private request: Request | null = null;
  private progressMs = 0;
  private timer: Timer | null = null;
  private closed = false;

  constructor(options: RaftSnapshotFetcherOptions) {
    this.options = options;
  }

  /** The received share of a snapshot, from 0 to 1; undefined while no snapshot is being fetched. */
  get progress(): number | undefined {
    if (this.request === null && this.fetched === null) return undefined;
    if (this.download === null) return this.fetched === null ? 0 : 1;
    return this.download.offset / Math.max(1, this.download.offer.lengthBytes);
  }

  /** @inheritdoc StateTransfer */
  fetch(requirement: RaftSnapshotRequirement, from: PeerId, done: Done): void {
    this.request = { requirement, from, done };
    const { clock } = this.options;
    const waitMs = this.failures.retryMs - clock.monotonicMs();
    if (waitMs > 0) {
      // The caller may have another way to catch up by then, so it is not kept waiting for a long pause.
      const next = () => (waitMs > GIVE_UP_MS ? this.end(null) : this.fetch(requirement, from, done));
      this.timer = clock.setTimer(Math.min(Math.ceil(waitMs), GIVE_UP_MS), next);
      return;
    }
    this.progressMs = clock.monotonicMs();
    const { download } = this;
    if (download !== null && (download.from !== from || download.offer.mark.index < requirement.minIndex))
      this.discardDownload();
    this.options.log.info('fetching a snapshot', { from, index: requirement.minIndex });
    if (this.download !== null) this.next(this.download);
    else if (this.hasRoom()) this.requestOffer();
  }

  /** @inheritdoc StateTransfer */
  install(done: (error: Error | null) => void): void {
    const { engine, disk, directory, log } = this.options;
    const { path, mark } = this.fetched!;
    engine.adopt(path, (error) => {
      if (error !== null || this.closed) {
        done(error);
        return;
      }
      this.fetched = null;
      this.failures = { count: 0, retryMs: 0 };
      log.info('installed a snapshot', { index: mark.index });
      const name = path.slice(directory.length + 1);
      for (const stale of findStaleStateDirectories(disk, directory, { mark, name })) engine.discard(stale);
      done(null);
    });
  }

  /** @inheritdoc StateTransfer */
  close(): void {
    this.closed = true;
    this.request = null;
    this.timer?.cancel();
    this.options.transport.close();
  }

  private readonly requestOffer = (): void => {
    const { requirement, from } = this.request!;
    this.options.transport.offer(from, requirement.minIndex, (result) => {
      if (this.closed) return;
      if (isFailure(result) && result.code === 'SocketTimeoutException') {
        // Copying a large store takes longer than a request may wait. The next fetch waits for the same copy.
        this.options.log.info('the snapshot is not ready yet, and will be requested again', { from });
        this.end(null);
      } else if (isFailure(result) && result.code === 'IOException') this.backOff(result.message, from);
      else if (isFailure(result)) this.pause(result, this.requestOffer);
      else if (result.mark.index < requirement.minIndex) this.pause(undefined, this.requestOffer);
      else this.begin(from, result);
    });
  };

  /** Ends the attempt if it returns false. */
  private hasRoom(): boolean {
    const shortage = this.options.engine.checkRoom(this.offeredBytes);
    if (shortage !== undefined) this.backOff(shortage);
    return shortage === undefined;
  }

  private begin(from: PeerId, offer: RaftSnapshotOffer): void {
    const { disk, directory, engine } = this.options;
    this.offeredBytes = offer.lengthBytes;
    if (!this.hasRoom()) return;
    this.obstacle = undefined;
    let name = stateDirectoryName(offer.mark.index, offer.id);
    // A second repair may fetch the snapshot from which the present state was installed.
    for (let id = offer.id + 1; disk.exists(`${directory}/${name}`); id++)
      name = stateDirectoryName(offer.mark.index, id);
    const path = `${directory}/${name}`;
    try {
      disk.makeDirectory(path);
      const file = disk.open(`${path}/${engine.fileName}`);
      this.download = { from, offer, path, name, file, hasher: new Blake3(), offset: 0, ...NOTHING };
    } catch (error) {
      this.abort(error as Error);
      return;
    }
    this.next(this.download);
  }

  /** Writes the received chunks and requests the missing ones. */
  private next(download: Download): void {
    this.write(download);
    if (this.download === download) this.read(download);
  }

  /** Continues after a pause. The received part may have been dropped during it, because a write failed. */
  private again(download: Download): void {
    if (this.download === download) this.next(download);
  }

  /** Requests the next chunk, unless two chunks are already waiting to be written. */
  private read(download: Download): void {
    const { from, offer, offset, writing, ahead } = download;
    const at = offset + (writing?.length ?? 0);
    if (download.reading || ahead !== null || at === offer.lengthBytes) return;
    download.reading = true;
    this.options.transport.read(from, offer.id, at, (result) => {
      download.reading = false;
      if (this.closed || this.download !== download) return;
      if (!isFailure(result)) this.onChunk(download, at, result);
      else if (result.code === 'FileNotFoundException') {
        this.discardDownload();
        this.pause(result, this.requestOffer);
      } else this.pause(result, () => this.again(download));
    });
  }

  private onChunk(download: Download, at: number, { data, checksum }: RaftSnapshotChunk): void {
    if (data.length === 0 || at + data.length > download.offer.lengthBytes || crc32c(data) !== checksum) {
      this.options.log.warn('a chunk of a snapshot is corrupt', { from: download.from, offset: at });
      this.pause(undefined, () => this.again(download));
      return;
    }
    this.progressMs = this.options.clock.monotonicMs();
    download.ahead = data;
    this.write(download);
  }

  /** Writes and hashes the received chunk, and requests the next one at the same time. */
  private write(download: Download): void {
    const { offer, file, hasher, offset, ahead } = download;
    if (download.writing !== null) return;
    if (ahead === null) {
      if (offset === offer.lengthBytes) this.complete();
      return;
    }
    download.ahead = null;
    download.writing = ahead;
    this.read(download);
    file.write([ahead], offset, (error) => {
      download.writing = null;
      if (this.closed || this.download !== download) return;
      if (error !== null) {
        this.abort(error);
        return;
      }
      hasher.update(ahead);
      download.offset += ahead.length;
      this.write(download);
    });
  }

  /** Verifies the fully received snapshot, and then records it as installed, so that the next start uses it. */
  private complete(): void {
    const { offer, file, hasher, path, name } = this.download!;
    const { disk, directory, engine } = this.options;
    if (Buffer.compare(hasher.digest(), offer.digest) !== 0) {
      this.abort(new Error('its digest is wrong'));
      return;
    }
    const { mark } = offer;
    const verify = (): void =>
      engine.inspect(path, (found) => this.andThen(prepare)(found instanceof Error ? found : null));
    const prepare = (): void => prepareInstalledSnapshotRecord(disk, directory, { mark, name }, this.andThen(decide));
    const decide = (): void => {
      if (this.request!.requirement.accept(mark)) commitInstalledSnapshotRecord(disk, directory, decided);
      else this.abort(new Error(`it ends with entry ${mark.index}, from which this node cannot continue`));
    };
    const decided = (error: Error | null): void => {
      if (this.closed) return;
      file.close();
      this.download = null;
      if (error === null) this.fetched = { path, mark };
      this.end(error ?? mark);
    };
    file.sync(
      this.andThen(() =>
        disk.syncDirectory(
          path,
          this.andThen(() => disk.syncDirectory(directory, this.andThen(verify))),
        ),
      ),
    );
  }

  /** The callback for one step of making a state durable. It calls `next` if the step succeeded. */
  private andThen(next: () => void): (error: Error | null) => void {
    return (error) => {
      if (this.closed) return;
      if (error === null) next();
      else this.abort(error);
    };
  }

  /** Tries again after a pause, or gives up when nothing has arrived for too long. */
  private pause(reason: Failure | undefined, again: () => void): void {
    const { clock, log } = this.options;
    if (clock.monotonicMs() - this.progressMs >= GIVE_UP_MS) {
      log.warn('snapshot transfer failed', { reason: reason?.message });
      this.end(null);
      return;
    }
    this.timer = clock.setTimer(RETRY_MS, again);
  }

  /** Discards the received data and fails the transfer. */
  private abort(error: Error): void {
    this.discardDownload();
    this.backOff(`the received snapshot cannot be used: ${error.message}`);
  }

  private backOff(reason: string, source?: PeerId): void {
    const { clock, log } = this.options;
    const count = this.failures.count + 1;
    this.failures = { count, retryMs: clock.monotonicMs() + backoffDelayMs(BACKOFF, count) };
    this.obstacle = { source, reason };
    log.warn('snapshot transfer failed', { source, reason });
    this.end(null);
  }

  private discardDownload(): void {
    const { download } = this;
    this.download = null;
    if (download === null) return;
    download.file.close();
    this.options.engine.discard(download.path);
  }

  private end(got: RaftSnapshotMeta | null | Error): void {
    const { request } = this;
    this.request = null;
    request?.done(got);
  }
}
