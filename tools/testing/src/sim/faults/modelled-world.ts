import { ModelledDatanodeFaults } from '../storage/faults.js';
import type { SimCluster } from '../world/cluster.js';
import { MemberFaults } from './member-faults.js';
import type { Nemesis } from './nemesis.js';

/** Begins the faults of a cluster with modelled datanodes. `everyMs` is the average time between two of them. */
export function strikeModelledCluster(cluster: SimCluster, nemesis: Nemesis, everyMs: number): void {
  const strikes = { ...new MemberFaults(cluster, nemesis).strikes, ...new ModelledDatanodeFaults(nemesis).strikes };
  nemesis.start(strikes, everyMs);
}
