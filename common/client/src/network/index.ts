export { type DatanodeWriteConnection, DataSocket, type DataSocketEvents } from './data-socket.js';
export { DatanodeDialer } from './dialer.js';
export { IdleTimeout } from './idle-timeout.js';
export { isThisHost } from './local-host.js';
