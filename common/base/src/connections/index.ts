export { acceptedConnections, type ConnectionCounter } from './accepted-connections.js';
export { FairConnectionLimit } from './limit.js';
