export { SimDecommissionList } from './decommission-list.js';
export { simulateRpcCall } from './rpc.js';
export { SimDatanodeMachine } from './sim-datanode.js';
