export { clientOf, type MemberStatus, membersOf, rpcOf } from './access.js';
export { DaemonProcess, NamenodeProcess } from './daemon-process.js';
export {
  type ClusterDescription,
  type Ending,
  hang,
  isAlive,
  keepLogs,
  killHard,
  openFiles,
  ProcessCluster,
  requestStop,
  resume,
  STABLE_LEADER,
  until,
  WAIT_TIMEOUT_MS,
} from './process-cluster.js';
export { callRfs, PROGRAM, runRfs } from './run-rfs.js';
