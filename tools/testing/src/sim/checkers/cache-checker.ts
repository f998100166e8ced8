import type { BlockId } from '@rfs/base/ids';
import type { ModelBlock } from '../model/model-files.js';
import type { SimWorld } from '../world/types.js';

/**
 * What is wrong with the caches of a cluster that has settled. Each block must be cached as often as the directives of the
 * model say and its holders allow, and every namenode must know where.
 */
export function findCacheViolation({ history, datanodes, members }: SimWorld): string | undefined {
  const wanted = new Map<number, { readonly block: ModelBlock; readonly replication: number }>();
  for (const { node, replication } of history.cachedPaths()) {
    for (const file of node.children?.values() ?? [node]) {
      for (const block of file.blocks.filter(({ state, lengthBytes }) => state === 'complete' && lengthBytes > 0)) {
        wanted.set(block.id, { block, replication: Math.max(replication, wanted.get(block.id)?.replication ?? 0) });
      }
    }
  }
  const servers = members.flatMap(({ running }) => running?.server ?? []);
  const running = datanodes.filter(({ isOn }) => isOn);
  for (const { id, cache } of running) {
    const stray = cache.blocks.find((block) => !wanted.has(block));
    if (stray !== undefined) return `${id.datanodeUuid} has cached ${stray}, which no directive names`;
    for (const { blocks } of servers) {
      const known = blocks.datanodes.get(id.datanodeUuid)?.cache;
      const isKnown =
        known?.reported.length === cache.blocks.length && cache.blocks.every((block) => known.has(block as BlockId));
      if (!isKnown) return `a namenode has a wrong picture of the cache of ${id.datanodeUuid}`;
    }
  }
  const inService = running.filter(({ id }) =>
    servers.every(({ blocks }) => blocks.datanodes.get(id.datanodeUuid)?.inService),
  );
  for (const [id, { block, replication }] of wanted) {
    const expected = Math.min(replication, inService.filter((datanode) => datanode.holds(id, block.stamp)).length);
    const count = running.filter(({ cache }) => cache.blocks.includes(id)).length;
    if (count !== expected) return `${id} is cached ${count} times instead of ${expected}`;
  }
  return undefined;
}
