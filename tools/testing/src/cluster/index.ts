export { dfsClientOf, fetchJmxBean, fetchRaftMembers, type RaftMemberStatusJson, rpcClientOf } from './clients.js';
export { DaemonProcess, NamenodeProcess } from './daemon-process.js';
export {
  type ClusterDescription,
  type ClusterExit,
  countOpenDescriptors,
  isProcessAlive,
  killHard,
  ProcessCluster,
  requestProcessStop,
  resumeProcess,
  STABLE_LEADER_ARGS,
  saveClusterLogs,
  suspendProcess,
  until,
  WAIT_TIMEOUT_MS,
} from './process-cluster.js';
export { RFS_PROGRAM_PATH, runRfs, runRfsInProcess } from './run-rfs.js';
