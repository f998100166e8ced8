// The loss report that all recovery procedures share: restore, `federation recover`, mirroring and `namenode --export`.

export {
  formatLossReport,
  type Loss,
  type LossKind,
  type LossReport,
  lossReport,
} from './report.js';
