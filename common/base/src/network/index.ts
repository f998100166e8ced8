export { type ConnectOptions, connectTcp, connectTimeoutError, connectTls, unconnectedSocket } from './connect.js';
export { destroyOnDeadPeer, type WatchedConnection, watchForDeadPeer } from './dead-peers.js';
export { httpRequest, httpsAgent } from './http.js';
export { LISTEN_BACKLOG, LISTENING_CHANNEL, type ListeningPort, type ListenOptions, listenOn } from './listen.js';
export { type MachineNames, machineNames } from './machine-names.js';
export { type AcceptedConnection, type Network, systemNetwork } from './network.js';
export { type DescriptorCalls, descriptorCalls, PolledDescriptor, READABLE, socketError, WRITABLE } from './poller.js';
export { findFreePort, PortFinder } from './ports.js';
export { ReachabilityLog } from './reachability.js';
export { resolveUncached, reverseLookup } from './resolver.js';
export {
  acceptInBatches,
  rewrapSocketWithReadBuffer,
  selfTestSocketHandles,
  socketDescriptorOf,
} from './socket-handles.js';
