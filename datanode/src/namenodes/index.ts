export { ActiveNamenodeTracker } from './active-namenode.js';
export { namenodeActorIntervals, type ReportLatencies } from './actor-options.js';
export { BlockPoolService } from './block-pool-service.js';
export { KnownDatanodeAddresses } from './cluster-datanodes.js';
export { summarizeVolumeFailures, type UnopenedDirectoryFailure } from './heartbeat.js';
export { type DatanodeIdentity, REPORTED_HADOOP_VERSION } from './identity.js';
export { NamenodeActor } from './namenode-actor.js';
export { isLongestReplica } from './replica-length-check.js';
export { SchedulingDelayMonitor } from './scheduling-delay.js';
