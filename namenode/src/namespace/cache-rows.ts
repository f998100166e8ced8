import { ByteReader, encodeToBytes } from '@rfs/base/bytes';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import { CacheDirectiveCounters, CacheDirectiveRecord, CachePoolRecord } from '../generated/command.js';
import type { Access } from './permissions/access.js';
import type { Caller } from './permissions/caller.js';
import { TablePrefix } from './rows/keys.js';
import { readRow } from './tokens/delegation-tokens.js';

/** The maximum numbers of pools and directives, which are limited because both tables are always in memory. */
export const MAX_CACHE_POOLS = 10_000;
export const MAX_CACHE_DIRECTIVES = 100_000;
/** The maximum length of a pool name, in UTF-16 code units. A name of this length fits into a key. */
export const MAX_POOL_NAME_LENGTH = 160;
/** CachePoolInfo.RELATIVE_EXPIRY_NEVER. Clients compare it exactly. */
export const TTL_NEVER_MS = (2n ** 63n - 1n) / 4n;

const COUNTERS_KEY = Uint8Array.of(TablePrefix.CACHE_DIRECTIVES);

/** Finds a pool by name. `name` need not be validated. */
export function findCachePool(store: StoreReader, name: string): CachePoolRecord | undefined {
  return name.length > MAX_POOL_NAME_LENGTH ? undefined : readRow(store, poolKey(name), CachePoolRecord);
}

/** At most `limit` pools whose names come after `startAfter`, sorted. */
export function cachePools(store: StoreReader, startAfter: string, limit: number): CachePoolRecord[] {
  const pools: CachePoolRecord[] = [];
  const from = poolKey(`${startAfter.slice(0, MAX_POOL_NAME_LENGTH)}\0`);
  store.range(from, Uint8Array.of(TablePrefix.CACHE_POOLS + 1), (_key, value) => {
    return pools.push(CachePoolRecord.decode(new ByteReader(value), value.length)) < limit;
  });
  return pools;
}

export function putCachePool(writer: StoreWriter, pool: CachePoolRecord): void {
  writer.put(poolKey(pool.name), encodeToBytes(CachePoolRecord, pool));
}

/** Removes a pool with its directives. */
export function deleteCachePool(writer: StoreWriter, name: string): void {
  const ofPool = cacheDirectives(writer, 0, Number.POSITIVE_INFINITY).filter(({ pool }) => pool === name);
  for (const { id } of ofPool) deleteCacheDirective(writer, id);
  writer.delete(poolKey(name));
}

/** FSPermissionChecker.checkPermission for a pool. Unlike for a file, an owner also has the rights of the group. */
export function mayUseCachePool(caller: Caller, { owner, group, mode }: CachePoolRecord, access: Access): boolean {
  if (caller.superuser) return true;
  const isOwner = caller.user === owner;
  const isMember = caller.groups.includes(group);
  const bits = isOwner || isMember ? (isOwner ? mode >> 6 : 0) | (isMember ? mode >> 3 : 0) : mode;
  return (bits & access) === access;
}

/** Finds a directive by id. `id` need not be validated. */
export function findCacheDirective(store: StoreReader, id: number): CacheDirectiveRecord | undefined {
  return Number.isSafeInteger(id) && id > 0 ? readRow(store, directiveKey(id), CacheDirectiveRecord) : undefined;
}

/** At most `limit` directives whose ids are greater than `afterId`, sorted. `afterId` may be any whole number. */
export function cacheDirectives(store: StoreReader, afterId: number, limit: number): CacheDirectiveRecord[] {
  const directives: CacheDirectiveRecord[] = [];
  const from = directiveKey(Math.max(afterId, 0) + 1);
  store.range(from, Uint8Array.of(TablePrefix.CACHE_DIRECTIVES + 1), (_key, value) => {
    return directives.push(CacheDirectiveRecord.decode(new ByteReader(value), value.length)) < limit;
  });
  return directives;
}

export function cacheDirectiveCounters(store: StoreReader): CacheDirectiveCounters {
  return readRow(store, COUNTERS_KEY, CacheDirectiveCounters) ?? { nextId: 1, count: 0 };
}

/** Adds or replaces a directive. Later directives get higher ids. */
export function putCacheDirective(writer: StoreWriter, directive: CacheDirectiveRecord): void {
  const before = findCacheDirective(writer, directive.id);
  writer.put(directiveKey(directive.id), encodeToBytes(CacheDirectiveRecord, directive));
  if (before === undefined) updateCacheDirectiveCounters(writer, 1, directive.id + 1);
  else countInPool(writer, before.pool, -1);
  countInPool(writer, directive.pool, 1);
}

export function deleteCacheDirective(writer: StoreWriter, id: number): void {
  const before = findCacheDirective(writer, id);
  if (before === undefined) return;
  countInPool(writer, before.pool, -1);
  writer.delete(directiveKey(id));
  updateCacheDirectiveCounters(writer, -1, 1);
}

/** Adds to the number of directives, and raises the next id to at least `nextId`. */
export function updateCacheDirectiveCounters(writer: StoreWriter, added: number, nextId: number): void {
  const before = cacheDirectiveCounters(writer);
  const counters = { nextId: Math.max(before.nextId, nextId), count: before.count + added };
  writer.put(COUNTERS_KEY, encodeToBytes(CacheDirectiveCounters, counters));
}

/** The number of directives of a pool. */
export function countDirectivesInPool(store: StoreReader, pool: string): number {
  const row = store.get(poolCountKey(pool));
  return row === undefined ? 0 : new ByteReader(row).uint32();
}

function countInPool(writer: StoreWriter, pool: string, added: number): void {
  const count = countDirectivesInPool(writer, pool) + added;
  const row = Buffer.alloc(4);
  row.writeUInt32BE(count);
  if (count === 0) writer.delete(poolCountKey(pool));
  else writer.put(poolCountKey(pool), row);
}

/** No directive has the id 0, so these rows come before all directives. */
function poolCountKey(pool: string): Buffer {
  const key = Buffer.alloc(9 + Buffer.byteLength(pool));
  key.write(pool, directiveKey(0).copy(key));
  return key;
}

function poolKey(name: string): Buffer {
  return Buffer.from(String.fromCharCode(TablePrefix.CACHE_POOLS) + name, 'utf8');
}

function directiveKey(id: number): Buffer {
  const key = Buffer.alloc(9, TablePrefix.CACHE_DIRECTIVES);
  key.writeBigUInt64BE(BigInt(id), 1);
  return key;
}
