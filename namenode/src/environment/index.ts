export { httpAddress, memberPortAddress, rpcAddress, serviceRpcAddress } from './addresses.js';
export type { NamenodeEnv, OfflineCommandEnv } from './env.js';
export {
  type AdditionalNameserviceConfig,
  advertisedAddressesOf,
  type BoundPorts,
  electionTimingOf,
  type NodeConfig,
  nodeConfigOf,
} from './node-config.js';
