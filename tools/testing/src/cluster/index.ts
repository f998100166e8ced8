export { clientOf, type MemberStatus, membersOf, rpcOf } from './access.js';
export { DaemonProcess, NamenodeProcess } from './daemon-process.js';
export {
  askToStop,
  type ClusterDescription,
  type Ending,
  hang,
  isAlive,
  killHard,
  openFiles,
  ProcessCluster,
  resume,
  until,
} from './process-cluster.js';
export { callRfs, PROGRAM, runRfs } from './run-rfs.js';
