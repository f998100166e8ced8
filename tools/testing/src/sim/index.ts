export type { SimOptions, SimReport } from './options.js';
export { runClusterSimulation, SIM_EVENTS } from './simulate.js';
