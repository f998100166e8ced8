import type { InodeId } from '@rfs/base/ids';
import type { StoragePolicy } from '../../namespace/index.js';
import type { BlockManagerConfig } from '../config.js';
import type { Topology } from '../datanodes/topology.js';
import type { RandomSource } from '../types.js';
import { DefaultPlacement } from './default-placement.js';
import type { PlacementPolicy } from './policy.js';
import { RingPlacement } from './ring-placement.js';

/** The placement policies by their names in rfs.namenode.placement.policy. */
export const PLACEMENT_POLICIES = { default: DefaultPlacement, ring: RingPlacement } as const;

/** Returns the storage policy of a file. Called when replicas are added or deleted, so no policy is cached here. */
export type StoragePolicyLookup = (owner: InodeId) => StoragePolicy;

/** The placement and storage policies that are in effect. Both can change while the namenode runs. */
export class Placement {
  readonly storagePolicyOf: StoragePolicyLookup;
  private readonly config: BlockManagerConfig;
  private readonly policies: ReadonlyMap<string, PlacementPolicy>;

  constructor(topology: Topology, random: RandomSource, config: BlockManagerConfig, policyOf: StoragePolicyLookup) {
    this.config = config;
    this.storagePolicyOf = policyOf;
    this.policies = new Map(
      Object.entries(PLACEMENT_POLICIES).map(([name, Policy]) => [name, new Policy(topology, random, config)]),
    );
  }

  get policy(): PlacementPolicy {
    return this.policies.get(this.config.placementPolicy)!;
  }
}
