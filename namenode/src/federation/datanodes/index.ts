export { FederatedBalancerBlockListings } from './balancer-listings.js';
export { FederatedBlockOwnerLookup } from './owner-lookup.js';
export {
  checkDatanodesSupportFederation,
  checkReplicaDatanodesRegistered,
  findLocallyKnownBlocks,
  findStillNeededDatanodes,
} from './owner-lookup-responses.js';
