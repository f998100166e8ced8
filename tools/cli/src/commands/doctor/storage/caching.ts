import type { Clock } from '@rfs/base/env';
import { formatWithBinaryPrefix } from '@rfs/base/java-text';
import { quoteShellWord } from '@rfs/base/text';
import { type CachePoolEntryProto, DatanodeReportTypeProto } from '@rfs/protocol/messages';
import { adviceFinding, type DoctorFinding, okFinding } from '../../../contract/index.js';
import { allCachePools } from '../../caching/index.js';
import type { DfsAdminClient } from '../../dfsadmin/index.js';
import { runAdminCheck } from '../probes.js';

const SEE_STATS = 'See rfs cacheadmin -listDirectives -stats';

/**
 * Checks whether the targets of the cache directives are cached, and closes `admin`. Without a pool there is no
 * finding.
 */
export function checkCaching(admin: DfsAdminClient, clock: Clock): Promise<readonly DoctorFinding[]> {
  const check = {
    timeoutMs: 3000,
    notChecked: 'The cache pools were not checked',
    next: `${SEE_STATS} as a superuser.`,
  };
  return runAdminCheck(admin, clock, check, async () => {
    const pools = await allCachePools(admin);
    if (pools.length === 0) return [];
    const { di } = await admin.namenodes.call('getDatanodeReport', { type: DatanodeReportTypeProto.LIVE });
    return cacheFindings(
      pools,
      di.reduce((sum, { cacheCapacity = 0 }) => sum + cacheCapacity, 0),
    );
  });
}

/** @param capacityBytes the memory that all live datanodes may lock */
export function cacheFindings(pools: readonly CachePoolEntryProto[], capacityBytes: number): readonly DoctorFinding[] {
  const size = (bytes: number): string => formatWithBinaryPrefix(bytes, 'B', 1);
  const found = pools.flatMap(({ info: { poolName = '' }, stats: { bytesNeeded, bytesCached, bytesOverlimit } }) => {
    if (bytesCached >= bytesNeeded) return [];
    const text = `The cache pool ${poolName} needs ${size(bytesNeeded)}, but only ${size(bytesCached)} is cached.`;
    if (bytesOverlimit > 0) {
      return [
        adviceFinding(
          text,
          `Remove directives, or raise its limit with rfs cacheadmin -modifyPool ${quoteShellWord(poolName)} -limit.`,
        ),
      ];
    }
    const next =
      `The datanodes can lock ${size(capacityBytes)} in total (dfs.datanode.max.locked.memory). Caching is ` +
      `asynchronous, and cache replication cannot exceed a file's replication. ${SEE_STATS}, and the logs of the ` +
      'datanodes.';
    return [adviceFinding(text, next)];
  });
  return found.length > 0 ? found : [okFinding('All cache directives are fully cached.')];
}
