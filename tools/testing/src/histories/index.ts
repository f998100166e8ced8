export { isLinearizable, type Operation } from './linearizability.js';
