import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { Store, StoreReader, StoreWriter } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import type { CommandKind } from '../../generated/command.js';
import type { CachedReplyCodec } from '../commands/reply-codecs.js';
import { commandDefinitionOf } from '../ops/index.js';
import { idInRowKey, type RowKeyBuilder, TablePrefix } from '../rows/keys.js';
import type { NamespaceStateRow } from '../rows/records.js';
import { TableWalk } from '../rows/table-walk.js';
import { hashClientId, RetryCacheIndex } from './retry-index.js';

/** The successful calls of this many consecutive log indexes form a group, which is stored in one row. */
const GROUP_ENTRIES = 64;
/** dfs.namenode.retrycache.expirytime.millis */
export const RETRY_CACHE_EXPIRY_MS = 600_000;
/**
 * The maximum number of cached responses, regardless of their age; the oldest groups are removed first. This is enough
 * for ten minutes with 25,000 changes per second. Then they need 0.4 GB of memory including the index, and
 * correspondingly less with fewer changes.
 */
const MAX_KEPT = 1 << 24;
/** The first byte of the payload of an attempt whose reply is not stored. Its kind and its number follow. */
const ATTEMPT = 0xff;
/** The response to an outdated attempt, for which no client is waiting. */
const OUTDATED = failure('RetriableException', 'A later attempt of this call has been answered');
/**
 * How many expired groups are removed when a new group starts. This limits the work, and still removes more than is
 * added.
 */
const GROUPS_REMOVED = 8;

/**
 * The responses of successful calls, by client id, call id and kind (RetryCache). A failed call is executed again when
 * it is retried. If the reply to a retry is not stored, its attempt number is, so that an earlier attempt cannot arrive
 * late and take effect. The kind is included because clients may use the same id for two calls. The rows are ordered by
 * log index. So new rows are always added at the end of the tree, and whole rows expire. Which rows exist depends only
 * on the log, and not on its batches. For most calls, a compact index in memory shows that nothing is stored.
 */
export class RetryCache {
  private readonly index = new RetryCacheIndex();
  private readonly groups: Group[] = [];
  private firstGroup = 0;
  /** `firstGroup` at the end of the last batch. */
  private committedFirstGroup = 0;
  /** The total number of calls in the retry cache. */
  private size = 0;
  private readonly open = new ByteWriter(4096);
  private openGroup = -1;
  private openCount = 0;
  private openDirty = false;
  /** The highest attempt without a stored reply that the current search has found. */
  private lastAttempt = 0;
  private readonly walk = new TableWalk(TablePrefix.RETRY);
  private readonly reader = new ByteReader(new Uint8Array(0));

  private readonly seed: number;

  /** @param seed the hash seed. Clients that know it can choose colliding ids. No response depends on the seed */
  constructor(seed: number) {
    this.seed = seed;
  }

  /** The hash of a client id, which is the 16 bytes of `bytes` from `at` on. */
  hashOf(bytes: Uint8Array, at: number): number {
    return hashClientId(bytes, at, this.seed);
  }

  get entryCount(): number {
    return this.size;
  }

  /** Reads the content of the store, once, when it is opened. `appliedIndex` is the last applied entry. */
  load(store: Store, appliedIndex: number): void {
    while (!this.loadSome(store, appliedIndex, Number.POSITIVE_INFINITY));
  }

  /**
   * Reads at most `rows` more rows. Returns true when everything was read. The store must not change between the calls.
   */
  loadSome(store: Store, appliedIndex: number, rows: number): boolean {
    this.openGroup = Math.floor(appliedIndex / GROUP_ENTRIES);
    return this.walk.step(store, rows, (key, value) => this.loadRow(idInRowKey(key), value));
  }

  /**
   * The stored reply to a call of this kind, or a refusal if a later attempt came first. Otherwise undefined. The
   * client id is the 16 bytes of `bytes` from `at` on, and `client` is its hash. `store` is the open transaction, or
   * any reader outside a batch.
   */
  find(
    store: StoreReader,
    keys: RowKeyBuilder,
    client: number,
    bytes: Uint8Array,
    at: number,
    callId: number,
    kind: CommandKind,
    attempt: number,
  ): unknown {
    this.lastAttempt = 0;
    for (const group of this.index.candidateGroups(client, callId, this.openGroup)) {
      const reply = this.findIn(group, store, keys, bytes, at, callId, kind);
      if (reply !== undefined) return reply;
    }
    return attempt < this.lastAttempt ? OUTDATED : undefined;
  }

  private findIn(
    group: number,
    store: StoreReader,
    keys: RowKeyBuilder,
    bytes: Uint8Array,
    at: number,
    callId: number,
    kind: CommandKind,
  ): unknown {
    const { reader } = this;
    if (group === this.openGroup && this.openCount > 0) reader.reset(this.open.buffer, 0, this.open.offset);
    else {
      const row = store.get(keys.ofInode(TablePrefix.RETRY, group));
      if (row === undefined) return undefined;
      reader.reset(row);
    }
    reader.skip(8);
    while (reader.remaining > 0) {
      const call = reader.int32();
      const client = reader.offset;
      reader.skip(16);
      const length = reader.varint32();
      if (call === callId && reader.buffer.compare(bytes, at, at + 16, client, client + 16) === 0) {
        const payload = reader.bytesCopy(length);
        this.lastAttempt = Math.max(this.lastAttempt, attemptOf(payload, kind));
        const reply = decodeReply(payload, kind);
        if (reply !== undefined) return reply;
      } else reader.skip(length);
    }
    return undefined;
  }

  /**
   * Called for every entry before it is applied. When a new group starts, it finishes the previous row and removes
   * expired rows.
   */
  advance(store: StoreWriter, keys: RowKeyBuilder, index: number, state: NamespaceStateRow): void {
    const group = Math.floor(index / GROUP_ENTRIES);
    if (group === this.openGroup) return;
    this.flush(store, keys);
    this.openGroup = group;
    this.openCount = 0;
    const expiredMs = state.agedMs - RETRY_CACHE_EXPIRY_MS;
    for (let removed = 0; removed < GROUPS_REMOVED && this.firstGroup < this.groups.length; removed++) {
      const oldest = this.groups[this.firstGroup] as Group;
      if (oldest.timeMs > expiredMs && this.size <= MAX_KEPT) break;
      store.delete(keys.ofInode(TablePrefix.RETRY, oldest.group));
      this.removeOldest();
    }
  }

  /** Stores the reply to the current log entry in the open group. */
  add(
    client: number,
    bytes: Uint8Array,
    at: number,
    callId: number,
    state: NamespaceStateRow,
    kind: CommandKind,
    reply: unknown,
  ): void {
    const { open } = this;
    const payload = this.begin(client, bytes, at, callId, state);
    open.uint8(kind);
    (commandDefinitionOf(kind).reply as CachedReplyCodec).encode(open, reply);
    open.endDelimited(payload);
  }

  /** Records that the current log entry, for which `find` was just called, is a retry whose reply is not stored. */
  addAttempt(
    client: number,
    bytes: Uint8Array,
    at: number,
    callId: number,
    state: NamespaceStateRow,
    kind: CommandKind,
    attempt: number,
  ): void {
    // Each search reads all records of its call, so their number must not grow with the calls that a client sends.
    if (attempt <= this.lastAttempt) return;
    const { open } = this;
    const payload = this.begin(client, bytes, at, callId, state);
    open.uint8(ATTEMPT);
    open.uint8(kind);
    open.varint32(attempt);
    open.endDelimited(payload);
  }

  /** Adds a call to the open group. Returns the offset of its payload, which the caller must write and end. */
  private begin(client: number, bytes: Uint8Array, at: number, callId: number, state: NamespaceStateRow): number {
    const timeMs = state.agedMs;
    const { open } = this;
    if (this.openCount === 0) {
      open.reset();
      open.int64(timeMs);
      this.groups.push({ group: this.openGroup, timeMs, count: 0 });
    } else {
      // The row expires with its newest entry.
      this.newest.timeMs = timeMs;
      open.setUint32(0, Math.floor(timeMs / 4294967296));
      open.setUint32(4, timeMs % 4294967296);
    }
    open.int32(callId);
    open.copyFrom(bytes, at, 16);
    this.openCount++;
    this.openDirty = true;
    this.newest.count++;
    this.size++;
    // A rollback restores the groups that this batch has removed.
    this.index.add(client, callId, this.openGroup, (this.groups[this.committedFirstGroup] as Group).group);
    return open.beginDelimited();
  }

  /** Writes the open row at the end of each batch. */
  flush(store: StoreWriter, keys: RowKeyBuilder): void {
    if (!this.openDirty) return;
    this.openDirty = false;
    store.put(keys.ofInode(TablePrefix.RETRY, this.openGroup), this.open.written());
  }

  /** Called after the transaction of a batch has committed. */
  commit(): void {
    if (this.firstGroup > 1024 && this.firstGroup * 2 > this.groups.length) {
      this.groups.splice(0, this.firstGroup);
      this.firstGroup = 0;
    }
    this.committedFirstGroup = this.firstGroup;
  }

  /**
   * Undoes the effects of a failed transaction, by rereading one row. The in-memory index keeps the undone calls, which
   * costs only an extra store lookup if they are retried.
   */
  rewind(store: StoreReader, keys: RowKeyBuilder, appliedIndex: number): void {
    const { groups } = this;
    const group = Math.floor(appliedIndex / GROUP_ENTRIES);
    const row = store.get(keys.ofInode(TablePrefix.RETRY, group));
    while (this.firstGroup > this.committedFirstGroup) this.size += (groups[--this.firstGroup] as Group).count;
    while (groups.length > this.firstGroup && this.newest.group >= group) this.size -= (groups.pop() as Group).count;
    this.openGroup = group;
    this.openCount = 0;
    this.openDirty = false;
    if (row !== undefined) this.loadRow(group, row);
  }

  private get newest(): Group {
    return this.groups[this.groups.length - 1] as Group;
  }

  private loadRow(group: number, value: Uint8Array): void {
    const { reader } = this;
    reader.reset(value);
    const newest: Group = { group, timeMs: reader.int64(), count: 0 };
    this.groups.push(newest);
    while (reader.remaining > 0) {
      const callId = reader.int32();
      const client = this.hashOf(reader.buffer, reader.offset);
      this.index.add(client, callId, newest.group, 0);
      newest.count++;
      this.size++;
      reader.skip(16);
      reader.skip(reader.varint32());
    }
    if (group !== this.openGroup) return;
    // More calls may be added to this row.
    this.openCount = newest.count;
    this.open.reset();
    this.open.bytes(value);
  }

  private removeOldest(): void {
    this.size -= (this.groups[this.firstGroup] as Group).count;
    this.firstGroup++;
  }
}

/** The reply in a payload; undefined when the payload has no stored reply, or belongs to a call of another kind. */
function decodeReply(payload: Uint8Array, kind: CommandKind): unknown {
  return payload[0] === kind
    ? (commandDefinitionOf(kind).reply as CachedReplyCodec).decode(new ByteReader(payload, 1))
    : undefined;
}

/**
 * The number of the attempt in a payload; 0 when the payload has a stored reply, or belongs to a call of another kind.
 */
function attemptOf(payload: Uint8Array, kind: CommandKind): number {
  return payload[0] === ATTEMPT && payload[1] === kind ? new ByteReader(payload, 2).varint32() : 0;
}

interface Group {
  readonly group: number;
  /** The time of the last entry. */
  timeMs: number;
  /** The number of calls in the group. */
  count: number;
}
