// What a recovery procedure loses: one shape for restore, `federation recover`, the mirror and the export.

export {
  formatLossReport,
  type Loss,
  type LossKind,
  type LossReport,
  lossReport,
} from './report.js';
