export { FederatedListings } from './listings.js';
export { OwnerLookup } from './owner-lookup.js';
export { blocksHere, checkDatanodesFederate, checkDatanodesKnown, datanodesNeeded } from './responses.js';
