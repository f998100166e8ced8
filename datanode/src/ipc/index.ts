export { addClientDatanodeProtocol } from './client-datanode.js';
export { blockTokenLogins } from './guard.js';
export { addInterDatanodeProtocol } from './inter-datanode.js';
export type { IpcNode } from './ipc-node.js';
