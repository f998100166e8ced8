export { type BadBlock, BadBlockQueue } from './bad-block-queue.js';
export { DamagedReplicas } from './damaged-replicas.js';
export { DigestReporter } from './digest-reporter.js';
export {
  buildFullReportStep,
  type FullReportStepOptions,
  type ReplicaPredicate,
  replicaStateToProto,
  reportUnownedReplicas,
  VolumeBlockReport,
} from './full-report.js';
export { sendFullReport } from './full-report-calls.js';
export { IncrementalReports, incrementalReportToProto, type ReportedVolume } from './incremental.js';
export { ReplicaNameserviceTracker } from './replica-owners.js';
export { NamenodeReportScope, type ReplicaFinder, type ReplicaRecheckBatch } from './report-scope.js';
