import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock, Random } from '@rfs/base/env';
import { NamenodeGroup, namenodesOf } from '@rfs/client/namenodes';
import { clientSettings } from '@rfs/client/settings';
import { ownLogin } from './own-login.js';
import { type ClusterPlan, type DaemonPlan, nameserviceName } from './plan.js';

/** How many nameservices have run in a directory. Each of them may own a part of the tree. */
export function nameservicesIn(directory: string): number {
  let count = 1;
  while (existsSync(join(directory, `${nameserviceName(count)}-namenode1`, 'name'))) count++;
  return count;
}

/** How many spares have run in a directory. Each of them may have a vote. */
export function sparesIn(directory: string): number {
  let count = 0;
  while (existsSync(join(directory, `spare${count + 1}`, 'name'))) count++;
  return count;
}

/** Adds the groups after the first to the federation, unless they are in it. Each must have a leader. */
export async function addFurtherGroups({ groups }: ClusterPlan, clock: Clock, random: Random): Promise<void> {
  const [root, ...further] = groups.map((members) => members[0] as DaemonPlan);
  const { authority: name, config, ...login } = ownLogin((root as DaemonPlan).properties);
  const addresses = namenodesOf(name, config);
  const namenodes = new NamenodeGroup({ ...login, name, addresses, settings: clientSettings(config), clock, random });
  try {
    for (const first of further) await namenodes.call('rfsAddNameservice', { address: first.addresses.rpc as string });
  } finally {
    namenodes.close();
  }
}
