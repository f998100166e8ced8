import { ByteReader } from '@rfs/base/bytes';
import type { Clock } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import { RowMissScope } from '@rfs/base/store';
import type { RecordChannel } from '@rfs/base/threads';
import { NO_STATE_ID } from '@rfs/protocol/service';
import {
  type ClusterIdentityRow,
  FollowerNamespace,
  type InodeTree,
  type NamespaceLimits,
  type ReadOnlyNamespace,
  type ReleaseLogVersions,
  readLastAppliedPosition,
} from '../namespace/index.js';
import { FollowerStore, type StoreViews } from '../store/index.js';
import { ROWS_ACK_BYTES, WorkerRecord } from './records.js';

/** Loading the names, snapshots and policies again takes at most this share of a worker's time. */
const MAX_REOPENING_SHARE = 0.1;

export interface WorkerNamespaceDeps {
  readonly channel: RecordChannel;
  readonly clock: Clock;
  readonly logger: Pick<Logger, 'error'>;
  /** Opens the store at a location that the main thread names. */
  readonly openViews: (location: string) => StoreViews;
  /** The number of directories that stay in memory. */
  readonly maxDirectories: number;
  /** By default the running one. */
  readonly release?: ReleaseLogVersions;
}

/** A worker's copy of the namespace, in the form in which handlers use the state machine. */
export class WorkerNamespace {
  readonly misses = new RowMissScope();
  private readonly deps: WorkerNamespaceDeps;
  private followed:
    | { readonly location: string; readonly store: FollowerStore; readonly namespace: FollowerNamespace }
    | undefined;
  private opened: ReadOnlyNamespace | undefined;
  private reopensAfterMs = 0;
  private unacknowledgedBytes = 0;
  private isFailing = false;

  constructor(deps: WorkerNamespaceDeps) {
    const { channel } = deps;
    this.deps = deps;
    channel.on(WorkerRecord.FOLLOW, (reader) => {
      this.follow(reader.varint64(), channel.attached<string | undefined>());
      this.renewView();
    });
    channel.on(WorkerRecord.ROWS, (reader) => {
      const index = reader.varint64();
      const rows = reader.bytes(reader.varint32());
      this.followed?.store.add(new ByteReader(rows), index, this.followed.namespace.rowChanged);
      this.unacknowledgedBytes += rows.length;
      if (this.unacknowledgedBytes < ROWS_ACK_BYTES) return;
      channel.send(WorkerRecord.ROWS_APPLIED).varint64(this.unacknowledgedBytes);
      this.unacknowledgedBytes = 0;
    });
  }

  /** False while all calls must be relayed. */
  get isReadable(): boolean {
    return this.followed?.store.isReadable === true;
  }

  get appliedIndex(): number {
    return this.followed?.store.index ?? NO_STATE_ID;
  }

  // These are valid from a successful `prepare` until the next record.

  get tree(): InodeTree {
    return this.opened!.tree;
  }

  get identity(): ClusterIdentityRow {
    return this.opened!.identity;
  }

  get limits(): NamespaceLimits {
    return this.opened!.limits;
  }

  /** Brings the caches up to the rows. Returns false if the namespace cannot be read now. Throws like a read. */
  prepare(): boolean {
    if (!this.isReadable) return false;
    const { namespace } = this.followed!;
    if (!namespace.mustReopen) {
      this.opened = namespace.current();
      return true;
    }
    const { clock } = this.deps;
    const beganMs = clock.monotonicMs();
    if (beganMs < this.reopensAfterMs) return false;
    this.opened = namespace.current();
    this.reopensAfterMs = beganMs + (clock.monotonicMs() - beganMs) / MAX_REOPENING_SHARE;
    return this.opened !== undefined;
  }

  /** Must be called a few times a second. See `FollowerStore.renewView`. */
  renewView(): void {
    if (this.followed === undefined) return;
    const { location, store } = this.followed;
    try {
      store.renewView();
      this.isFailing = false;
    } catch (error) {
      // Exiting would close the worker's connections, and its replacement would fail in the same way.
      if (!this.isFailing) this.deps.logger.error('a worker cannot open the newest state of the store', { error });
      this.isFailing = true;
      // The changed rows would accumulate without a limit. Calls are relayed until a new view can be opened.
      this.follow(store.index, location);
      return;
    }
    if (store.wantsFlush) this.deps.channel.send(WorkerRecord.FLUSH);
  }

  close(): void {
    this.followed?.store.close();
    this.followed = undefined;
    this.opened = undefined;
  }

  private follow(index: number, location: string | undefined): void {
    this.close();
    if (location === undefined) return;
    const store = new FollowerStore(
      this.deps.openViews(location),
      index,
      (view) => readLastAppliedPosition(view, this.deps.release).index,
    );
    this.followed = { location, store, namespace: new FollowerNamespace(store, this.deps.maxDirectories) };
  }
}
