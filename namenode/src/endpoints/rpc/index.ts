export { recordActions } from './actions.js';
export { addClientProtocol } from './client-protocol.js';
export { addDatanodeProtocol } from './datanode-protocol.js';
export { addFederationProtocol } from './federation-protocol.js';
export { addForwardProtocol } from './forward-protocol.js';
export { addHaProtocol } from './ha-protocol.js';
export { addRefreshProtocols } from './refresh-protocols.js';
export { addServerProtocols } from './server-protocols.js';
