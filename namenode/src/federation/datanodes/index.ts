export { blocksHere, checkDatanodesFederate, checkDatanodesKnown, datanodesNeeded } from './answers.js';
export { Inquirer } from './inquirer.js';
export { FederatedListings } from './listings.js';
