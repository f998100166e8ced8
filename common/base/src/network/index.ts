export { type ConnectOptions, connectTcp, connectTls, unconnectedSocket } from './connect.js';
export { watchPeer } from './dead-peers.js';
export { acceptInBatches, checkSocketHandles, descriptorOf, takeOverSocket } from './handles.js';
export { httpRequest, httpsAgent } from './http.js';
export { LISTEN_BACKLOG, type ListenOptions, listenOn, type OpenPort } from './listen.js';
export { ReachabilityLog } from './reachability.js';
export { resolveUncached, reverseLookup } from './resolver.js';
