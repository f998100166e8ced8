export { type DataEvents, type DataLink, DataSocket } from './data-socket.js';
export { DatanodeDialer } from './dialer.js';
export { IdleTimeout } from './idle-timeout.js';
export { isThisHost } from './local.js';
