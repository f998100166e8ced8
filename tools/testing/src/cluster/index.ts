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
  PROGRAM,
  ProcessCluster,
  resume,
  runRfs,
  until,
} from './process-cluster.js';
