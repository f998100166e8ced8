export { blockTokenAuthenticator } from './authorization.js';
export { addClientDatanodeProtocol } from './client-datanode.js';
export type { IpcDeps } from './dependencies.js';
export { addInterDatanodeProtocol } from './inter-datanode.js';
