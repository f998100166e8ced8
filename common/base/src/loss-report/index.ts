// The loss report that all recovery procedures share: restore, `federation recover`, mirroring and `namenode --export`.

export {
  createLossReport,
  type DataLossKind,
  formatLossReport,
  type LossReport,
  type LossReportEntry,
} from './report.js';
