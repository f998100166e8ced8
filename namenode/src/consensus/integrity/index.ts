export { formatIntegrityCondition, isStateSafeToCopy } from './diagnosis.js';
export {
  EMPTY_INTEGRITY_HISTORY,
  type IntegrityHistory,
  type IntegrityHistoryStore,
  integrityHistoryAtStart,
} from './history.js';
export { IntegrityMonitor, type IntegrityMonitoredState } from './monitor.js';
