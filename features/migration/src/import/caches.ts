import { MAX_LONG, MalformedBytes } from '@rfs/base/bytes';
import type { StoreWriter } from '@rfs/base/store';
import {
  findCacheDirective,
  findCachePool,
  MAX_CACHE_DIRECTIVES,
  MAX_CACHE_POOLS,
  MAX_POOL_NAME_LENGTH,
  putCacheDirective,
  putCachePool,
  TTL_NEVER_MS,
} from '@rfs/namenode/namespace';
import type { CacheDirectiveInfoProto, CachePoolInfoProto } from '@rfs/protocol/messages';
import { FINDING_KINDS, type FindingListener } from './findings.js';

/** Adds a cache pool, or changes the fields that `info` has. Throws MalformedBytes. */
export function importCachePool(writer: StoreWriter, info: CachePoolInfoProto, note: FindingListener): void {
  const name = checkedCachePoolName(info, note);
  const before = findCachePool(writer, name);
  const { ownerName: owner = before?.owner, groupName: group = before?.group } = info;
  if (owner === undefined || group === undefined) throw new MalformedBytes(`the cache pool ${name} has no owner`);
  const maxTtlMs = BigInt(info.maxRelativeExpiry ?? before?.maxTtlMs ?? TTL_NEVER_MS);
  putCachePool(writer, {
    name,
    owner,
    group,
    mode: info.mode ?? before?.mode ?? 0o755,
    limitBytes: info.limit ?? before?.limitBytes ?? MAX_LONG,
    defaultReplication: info.defaultReplication ?? before?.defaultReplication ?? 1,
    maxTtlMs: maxTtlMs < TTL_NEVER_MS ? maxTtlMs : TTL_NEVER_MS,
  });
}

/** Records a finding for each cache pool and directive beyond the limits. */
export function checkCacheLimits(pools: number, directives: number, note: FindingListener): void {
  for (let count = pools; count > MAX_CACHE_POOLS; count--) note(FINDING_KINDS.MANY_POOLS);
  for (let count = directives; count > MAX_CACHE_DIRECTIVES; count--) note(FINDING_KINDS.MANY_DIRECTIVES);
}

export function checkedCachePoolName({ poolName = '' }: CachePoolInfoProto, note: FindingListener): string {
  if (poolName.length > MAX_POOL_NAME_LENGTH) note(FINDING_KINDS.LONG_POOL_NAME);
  return poolName.slice(0, MAX_POOL_NAME_LENGTH);
}

/** Adds or modifies a cache directive. Apache stores its expiry as an absolute time. */
export function importCacheDirective(writer: StoreWriter, info: CacheDirectiveInfoProto): void {
  const { id = 0 } = info;
  const before = findCacheDirective(writer, id);
  const { path = before?.path, pool = before?.pool, replication = before?.replication ?? 1 } = info;
  const expiresMs = info.expiration?.millis ?? before?.expiresMs;
  if (!(Number.isSafeInteger(id) && id > 0) || path === undefined || pool === undefined || expiresMs === undefined)
    throw new MalformedBytes(`the cache directive ${id} is incomplete`);
  if (findCachePool(writer, pool) === undefined) throw new MalformedBytes(`there is no cache pool ${pool}`);
  putCacheDirective(writer, { id, path, pool, replication, expiresMs: BigInt(expiresMs) });
}
