import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock, Random } from '@rfs/base/env';
import { isFailure, orThrow } from '@rfs/base/failure';
import { defaultFsAuthority, NamenodeGroup, namenodesOf } from '@rfs/client/namenodes';
import { clientSettings } from '@rfs/client/settings';
import { hasSubcode } from '@rfs/protocol/exceptions';
import { clusterOwnerLogin } from './owner-login.js';
import { type DaemonPlan, type LocalClusterPlan, nameserviceName } from './plan.js';

/** How many nameservices have run in a directory. Each of them may own a part of the tree. */
export function countNameservicesIn(directory: string): number {
  let count = 1;
  while (existsSync(join(directory, `${nameserviceName(count)}-namenode1`, 'name'))) count++;
  return count;
}

/** How many spares have run in a directory. Each of them may have a vote. */
export function countSpareNamenodesIn(directory: string): number {
  let count = 0;
  while (existsSync(join(directory, `spare${count + 1}`, 'name'))) count++;
  return count;
}

/** Adds the groups after the first to the federation, unless they are in it. Each must have a leader. Returns the numbers of those that were removed. */
export async function addAdditionalNameservices(
  { groups }: LocalClusterPlan,
  clock: Clock,
  random: Random,
): Promise<number[]> {
  const [root, ...additional] = groups.map((members) => members[0] as DaemonPlan);
  const { config, user, credentials } = clusterOwnerLogin((root as DaemonPlan).properties);
  const name = defaultFsAuthority(config);
  const addresses = namenodesOf(name, config);
  const namenodes = new NamenodeGroup({
    user,
    credentials,
    name,
    addresses,
    settings: clientSettings(config),
    clock,
    random,
  });
  try {
    const removed: number[] = [];
    for (const [at, first] of additional.entries()) {
      const response = await namenodes.attempt('rfsAddNameservice', { address: first.addresses.rpc as string });
      if (isFailure(response) && hasSubcode(response, 'OUTDATED_NAMESERVICE')) removed.push(at + 1);
      else orThrow(response);
    }
    return removed;
  } finally {
    namenodes.close();
  }
}
