import type { StoreReader } from '@rfs/base/store';
import { cacheDirectiveCounters, cacheDirectives, cachePools } from '@rfs/namenode/namespace';
import { CacheDirectiveInfoProto, CachePoolInfoProto } from '@rfs/protocol/messages';
import { CachesHeader, type ImageWriter } from '../apache/image/index.js';

/** Fills the section CACHE_MANAGER. */
export function writeCacheManagerSection(image: ImageWriter, store: StoreReader): void {
  const pools = cachePools(store, '', Number.POSITIVE_INFINITY);
  const directives = cacheDirectives(store, 0, Number.POSITIVE_INFINITY);
  const nextDirectiveId = cacheDirectiveCounters(store).nextId;
  image.add(CachesHeader, { nextDirectiveId, numPools: pools.length, numDirectives: directives.length });
  for (const { name, owner, group, mode, limitBytes, maxTtlMs, defaultReplication } of pools) {
    const names = { poolName: name, ownerName: owner, groupName: group };
    image.add(CachePoolInfoProto, {
      ...names,
      mode,
      limit: limitBytes,
      maxRelativeExpiry: maxTtlMs,
      defaultReplication,
    });
  }
  for (const { id, path, replication, pool, expiresMs } of directives) {
    image.add(CacheDirectiveInfoProto, {
      id,
      path,
      replication,
      pool,
      expiration: { millis: expiresMs, isRelative: false },
    });
  }
}
