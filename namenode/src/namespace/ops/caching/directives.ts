import { MAX_LONG } from '@rfs/base/bytes';
import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import {
  type CacheDemand,
  CacheDirectiveCommand,
  type CacheDirectiveRecord,
  type CacheExpiration,
  type CachePoolRecord,
  CommandKind,
  RemoveCacheDirectiveCommand,
} from '../../../generated/command.js';
import { checkSafeMode, type NamespaceOpContext } from '../../batch/context.js';
import {
  cacheDirectiveCounters,
  countDirectivesInPool,
  deleteCacheDirective,
  findCacheDirective,
  findCachePool,
  MAX_CACHE_DIRECTIVES,
  mayUseCachePool,
  putCacheDirective,
  TTL_NEVER_MS,
} from '../../cache-rows.js';
import { defineCommand } from '../../commands/command.js';
import { EMPTY_COMMAND_FOOTPRINT } from '../../commands/footprint.js';
import { skipFieldRangeChecks } from '../../commands/range-checks.js';
import { type CachedReplyCodec, SUCCESS_REPLY_CODEC } from '../../commands/reply-codecs.js';
import { Access } from '../../permissions/access.js';
import type { Refusal } from '../../refusal.js';
import { checkPathLength, isValidPathName } from '../../tree/path.js';
import { checkCacheReplicationRange, invalidCacheRequestRefusal } from './pools.js';

const NEW_ID: CachedReplyCodec<number> = {
  isCached: () => true,
  encode: (writer, id) => writer.varint64(id),
  decode: (reader) => reader.varint64(),
};

const directiveChange = {
  codec: CacheDirectiveCommand,
  ranges: ({ replication = 1, path = '' }: CacheDirectiveCommand) =>
    checkCacheReplicationRange(replication) ?? checkPathLength(path, 'addCacheDirective'),
  // A directive stores only the text of a path, which need not exist.
  footprint: () => EMPTY_COMMAND_FOOTPRINT,
};

/** The commands of CacheManager about directives. */
export const cacheDirectiveCommands = {
  [CommandKind.ADD_CACHE_DIRECTIVE]: defineCommand({ ...directiveChange, reply: NEW_ID, apply: addDirective }),
  [CommandKind.MODIFY_CACHE_DIRECTIVE]: defineCommand({
    ...directiveChange,
    reply: SUCCESS_REPLY_CODEC,
    apply: modifyDirective,
  }),
  [CommandKind.REMOVE_CACHE_DIRECTIVE]: defineCommand({
    codec: RemoveCacheDirectiveCommand,
    ranges: skipFieldRangeChecks,
    footprint: () => EMPTY_COMMAND_FOOTPRINT,
    reply: SUCCESS_REPLY_CODEC,
    apply: removeDirective,
  }),
};

/** Adds a directive, and returns its id. */
function addDirective(context: NamespaceOpContext, change: CacheDirectiveCommand): number | Refusal {
  const refusal = checkSafeMode(context, 'Cannot add cache directive');
  if (refusal !== undefined) return refusal;
  if (change.id !== undefined) {
    return failure('IOException', 'addDirective: you cannot specify an ID for this operation.');
  }
  const pool = writablePool(context, change.pool);
  if (isFailure(pool)) return pool;
  const { path, replication = pool.defaultReplication, expiration } = change;
  if (path === undefined) return invalidCacheRequestRefusal('No path specified.');
  const { nextId, count } = cacheDirectiveCounters(context.view.writer);
  if (count >= MAX_CACHE_DIRECTIVES) {
    return invalidCacheRequestRefusal(`There are ${count} cache directives already. Remove those that have expired.`);
  }
  const crowded = checkShare(context, pool);
  if (crowded !== undefined) return crowded;
  const expires = expiration ?? { millis: pool.maxTtlMs, isRelative: true };
  return save(context, pool, { id: nextId, path, replication }, expires, change.demand) ?? nextId;
}

function modifyDirective(context: NamespaceOpContext, change: CacheDirectiveCommand): true | Refusal {
  const before = checkSafeMode(context, 'Cannot add cache directive') ?? writableDirective(context, change.id);
  if (isFailure(before)) return before;
  const pool = writablePool(context, change.pool ?? before.pool);
  if (isFailure(pool)) return pool;
  const crowded = pool.name === before.pool ? undefined : checkShare(context, pool);
  if (crowded !== undefined) return crowded;
  const { path = before.path, replication = before.replication } = change;
  const expiration = change.expiration ?? { millis: before.expiresMs, isRelative: false };
  // As in HDFS, a directive that stays in its pool may exceed the limit. The cache monitor still enforces the limit.
  const demand = pool.name === before.pool ? undefined : change.demand;
  return save(context, pool, { id: before.id, path, replication }, expiration, demand) ?? true;
}

function removeDirective(context: NamespaceOpContext, { id }: RemoveCacheDirectiveCommand): true | Refusal {
  const directive = checkSafeMode(context, 'Cannot remove cache directives') ?? writableDirective(context, id);
  if (isFailure(directive)) return directive;
  context.view.changes++;
  deleteCacheDirective(context.view.writer, id);
  return true;
}

/** A pool must leave at least as many directives free as it has, so that its users cannot take them all. */
function checkShare({ view: { writer } }: NamespaceOpContext, { name }: CachePoolRecord): Refusal | undefined {
  const own = countDirectivesInPool(writer, name);
  if (own < MAX_CACHE_DIRECTIVES - cacheDirectiveCounters(writer).count) return undefined;
  return invalidCacheRequestRefusal(
    `Pool ${name} has ${own} cache directives, which is its share. Remove those that have expired.`,
  );
}

/** Stores a directive, unless it is not valid in this pool. */
function save(
  { view, timeMs }: NamespaceOpContext,
  pool: CachePoolRecord,
  { id, path, replication }: Pick<CacheDirectiveRecord, 'id' | 'path' | 'replication'>,
  expiration: CacheExpiration,
  demand: CacheDemand | undefined,
): Refusal | undefined {
  if (!isValidPathName(path)) return invalidCacheRequestRefusal(`Invalid path '${path}'.`);
  if (replication <= 0) return invalidCacheRequestRefusal(`Invalid replication factor ${replication} <= 0`);
  const expiresMs = expiryIn(pool, expiration, BigInt(timeMs));
  if (typeof expiresMs !== 'bigint') return expiresMs;
  if (demand !== undefined && pool.limitBytes !== MAX_LONG) {
    const remainingBytes = pool.limitBytes - demand.poolBytes;
    if (demand.pathBytes * replication > remainingBytes) {
      return invalidCacheRequestRefusal(
        `Caching path ${path} of size ${demand.pathBytes} bytes at replication ${replication} would exceed ` +
          `pool ${pool.name}'s remaining capacity of ${remainingBytes} bytes.`,
      );
    }
  }
  view.changes++;
  putCacheDirective(view.writer, { id, path, replication, pool: pool.name, expiresMs });
  return undefined;
}

/** CacheManager.validateExpiryTime. Returns ms since 1970. */
function expiryIn(pool: CachePoolRecord, expiration: CacheExpiration, nowMs: bigint): bigint | Refusal {
  const millis = BigInt.asIntN(64, expiration.millis);
  if (millis < 0n) return invalidCacheRequestRefusal(`Cannot set a negative expiration: ${millis}`);
  const ttlMs = expiration.isRelative ? millis : millis - nowMs;
  // A "never" set by an earlier leader whose clock was ahead is slightly more than TTL_NEVER_MS from now.
  if (ttlMs > TTL_NEVER_MS + (expiration.isRelative ? 0n : nowMs)) {
    return invalidCacheRequestRefusal(`Expiration in ${ttlMs} ms is too far in the future!`);
  }
  if (ttlMs > pool.maxTtlMs && pool.maxTtlMs !== TTL_NEVER_MS) {
    return invalidCacheRequestRefusal(
      `Expiration in ${ttlMs} ms exceeds the max relative expiration time of ${pool.maxTtlMs} ms.`,
    );
  }
  return nowMs + ttlMs;
}

function writablePool({ view, caller }: NamespaceOpContext, name: string | undefined): CachePoolRecord | Refusal {
  if (name === undefined) return invalidCacheRequestRefusal('No pool specified.');
  if (name === '') return invalidCacheRequestRefusal('Invalid empty pool name.');
  const pool = findCachePool(view.writer, name);
  if (pool === undefined) return invalidCacheRequestRefusal(`Unknown pool ${name}`);
  if (mayUseCachePool(caller, pool, Access.WRITE)) return pool;
  return failure(
    'AccessControlException',
    `Permission denied while accessing pool ${name}: user ${caller.user} does not have WRITE permissions.`,
  );
}

function writableDirective(context: NamespaceOpContext, id: number | undefined): CacheDirectiveRecord | Refusal {
  if (id === undefined) return invalidCacheRequestRefusal('Must supply an ID.');
  if (id <= 0) return invalidCacheRequestRefusal('Invalid negative ID.');
  const directive = findCacheDirective(context.view.writer, id);
  if (directive === undefined) return invalidCacheRequestRefusal(`No directive with ID ${id} found.`);
  const pool = writablePool(context, directive.pool);
  return isFailure(pool) ? pool : directive;
}
