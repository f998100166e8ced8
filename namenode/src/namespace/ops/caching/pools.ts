import { MAX_LONG } from '@rfs/base/bytes';
import { failure } from '@rfs/protocol/exceptions';
import {
  CachePoolCommand,
  type CachePoolRecord,
  CommandKind,
  RemoveCachePoolCommand,
} from '../../../generated/command.js';
import { checkSafeMode, type NamespaceOpContext } from '../../batch/context.js';
import {
  cachePools,
  deleteCachePool,
  findCachePool,
  MAX_CACHE_POOLS,
  MAX_POOL_NAME_LENGTH,
  putCachePool,
  TTL_NEVER_MS,
} from '../../cache-rows.js';
import { defineCommand } from '../../commands/command.js';
import { EMPTY_COMMAND_FOOTPRINT } from '../../commands/footprint.js';
import { createRangeCheck } from '../../commands/range-checks.js';
import { SUCCESS_REPLY_CODEC } from '../../commands/reply-codecs.js';
import type { Refusal } from '../../refusal.js';
import { MAX_PRINCIPAL_NAME_LENGTH } from '../../rows/string-table.js';

/** The refusal that CacheManager uses for most invalid requests. */
export const invalidCacheRequestRefusal = (text: string): Refusal => failure('InvalidRequestException', text);

/** Java clients store the cache replication in a short. */
export const checkCacheReplicationRange = createRangeCheck(
  'cache replication',
  -(2 ** 15),
  2 ** 15 - 1,
  'InvalidRequestException',
);
const poolNameRange = createRangeCheck(
  'length of the name of a cache pool',
  1,
  MAX_POOL_NAME_LENGTH,
  'InvalidRequestException',
);
const principalRange = createRangeCheck(
  'length of the owner or group of a pool',
  0,
  MAX_PRINCIPAL_NAME_LENGTH,
  'InvalidRequestException',
);

const poolChange = {
  codec: CachePoolCommand,
  ranges: poolRanges,
  footprint: () => EMPTY_COMMAND_FOOTPRINT,
  reply: SUCCESS_REPLY_CODEC,
};

/** The commands of CacheManager about pools. The leader has checked that the caller is a superuser. */
export const cachePoolCommands = {
  [CommandKind.ADD_CACHE_POOL]: defineCommand({ ...poolChange, apply: addPool }),
  [CommandKind.MODIFY_CACHE_POOL]: defineCommand({ ...poolChange, apply: modifyPool }),
  [CommandKind.REMOVE_CACHE_POOL]: defineCommand({
    codec: RemoveCachePoolCommand,
    ranges: ({ name }) => nameRange(name),
    footprint: () => EMPTY_COMMAND_FOOTPRINT,
    reply: SUCCESS_REPLY_CODEC,
    apply: removePool,
  }),
};

/** CachePoolInfo.validate */
function poolRanges(pool: CachePoolCommand): Refusal | undefined {
  const { limitBytes = 0, defaultReplication = 0, owner = '', group = '' } = pool;
  const maxTtlMs = BigInt.asIntN(64, pool.maxTtlMs ?? 0n);
  if (!(limitBytes >= 0)) return invalidCacheRequestRefusal('Limit is negative.');
  if (defaultReplication < 0) return invalidCacheRequestRefusal('Default Replication is negative');
  if (maxTtlMs < 0n) return invalidCacheRequestRefusal('Max relative expiry is negative.');
  if (maxTtlMs > TTL_NEVER_MS) return invalidCacheRequestRefusal('Max relative expiry is too big.');
  return (
    nameRange(pool.name) ??
    checkCacheReplicationRange(defaultReplication) ??
    principalRange(Math.max(owner.length, group.length))
  );
}

function nameRange(name: string): Refusal | undefined {
  return name === '' ? failure('IOException', 'invalid empty cache pool name') : poolNameRange(name.length);
}

function addPool(context: NamespaceOpContext, change: CachePoolCommand): true | Refusal {
  const { view, caller } = context;
  const { name } = change;
  const refusal = checkSafeMode(context, 'Cannot add cache pool ', name);
  if (refusal !== undefined) return refusal;
  if (findCachePool(view.writer, name) !== undefined)
    return invalidCacheRequestRefusal(`Cache pool ${name} already exists.`);
  if (cachePools(view.writer, '', MAX_CACHE_POOLS).length === MAX_CACHE_POOLS) {
    return invalidCacheRequestRefusal(
      `There are ${MAX_CACHE_POOLS} cache pools already. Remove those that are not used.`,
    );
  }
  const group = change.group ?? caller.groups[0];
  if (group === undefined) {
    return failure('IOException', `There is no primary group for UGI ${caller.user}. Name the group of the pool.`);
  }
  const defaults = { mode: 0o755, limitBytes: MAX_LONG, defaultReplication: 1, maxTtlMs: TTL_NEVER_MS };
  return save(context, { name, owner: caller.user, group, ...defaults }, change);
}

function modifyPool(context: NamespaceOpContext, change: CachePoolCommand): true | Refusal {
  const refusal = checkSafeMode(context, 'Cannot modify cache pool ', change.name);
  if (refusal !== undefined) return refusal;
  const pool = findCachePool(context.view.writer, change.name);
  return pool === undefined
    ? invalidCacheRequestRefusal(`Cache pool ${change.name} does not exist.`)
    : save(context, pool, change);
}

function save({ view }: NamespaceOpContext, pool: CachePoolRecord, change: CachePoolCommand): true {
  view.changes++;
  putCachePool(view.writer, {
    name: pool.name,
    owner: change.owner ?? pool.owner,
    group: change.group ?? pool.group,
    mode: (change.mode ?? pool.mode) & 0o1777,
    limitBytes: change.limitBytes ?? pool.limitBytes,
    defaultReplication: change.defaultReplication ?? pool.defaultReplication,
    maxTtlMs: change.maxTtlMs ?? pool.maxTtlMs,
  });
  return true;
}

function removePool(context: NamespaceOpContext, { name }: RemoveCachePoolCommand): true | Refusal {
  const { view } = context;
  const refusal = checkSafeMode(context, 'Cannot remove cache pool ', name);
  if (refusal !== undefined) return refusal;
  if (findCachePool(view.writer, name) === undefined) {
    return invalidCacheRequestRefusal(`Cannot remove non-existent cache pool ${name}`);
  }
  view.changes++;
  deleteCachePool(view.writer, name);
  return true;
}
