export { type HistoryOperation, isLinearizable } from './linearizability.js';
