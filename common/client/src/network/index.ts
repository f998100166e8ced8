export { DatanodeDialer } from './dialer.js';
export { isThisHost } from './local-host.js';
