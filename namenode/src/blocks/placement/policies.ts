import { DefaultPlacement } from './default-placement.js';
import { RingPlacement } from './ring-placement.js';

/** The placement policies by their names in rfs.namenode.placement.policy. */
export const PLACEMENT_POLICIES = { default: DefaultPlacement, ring: RingPlacement } as const;
