export { conditionName, isUndisputed } from './diagnosis.js';
export { type HistoryStore, historyAtStart, type IntegrityHistory, NO_HISTORY } from './history.js';
export { IntegrityMonitor, type MonitoredState } from './monitor.js';
