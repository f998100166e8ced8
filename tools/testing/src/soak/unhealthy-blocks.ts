import { type ProcessCluster, runRfs } from '../cluster/index.js';

/** What a namenode's metrics say when blocks are not well. */
const UNHEALTHY_METRICS = /^rfs_(blocks_low_redundancy|blocks_missing|blocks_corrupt) [1-9].*$/gm;

/** Lists what is wrong with blocks in the view of each namenode; empty when all of them find every block well. */
export async function findUnhealthyBlocks(cluster: ProcessCluster): Promise<string> {
  const lines: string[] = [];
  for (const { id, http } of cluster.description.namenodes) {
    const metrics = await metricsOf(http);
    const found = metrics.match(UNHEALTHY_METRICS) ?? (metrics === '' ? ['no answer'] : []);
    if (found.length > 0)
      lines.push(`${id}${metrics.includes('\nrfs_raft_is_leader 1') ? ' (leader)' : ''}: ${found.join(', ')}`);
  }
  return lines.join('; ');
}

/** The lines of fsck about blocks with a corrupt replica: who has them, and in which state. */
export async function fsckCorruptBlockLines(cluster: ProcessCluster): Promise<string> {
  const words = ['fsck', '/', '-files', '-blocks', '-replicaDetails'];
  const { out } = await runRfs(words, { HADOOP_CONF_DIR: cluster.description.conf });
  return out
    .split('\n')
    .filter((line) => line.includes('CORRUPT'))
    .join('\n');
}

/** Returns an empty text when the daemon does not answer. */
async function metricsOf(http: string): Promise<string> {
  try {
    return await (await fetch(`http://${http}/metrics`)).text();
  } catch {
    return '';
  }
}
