export { acceptedConnections, type ConnectionCounter } from './accepted.js';
export { ConnectionLimit } from './limit.js';
