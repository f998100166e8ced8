export type { SimOptions, SimReport } from './options.js';
export { findPlantedBug, ROLLING_UPGRADE_SIM_OPTIONS, runClusterSimulation } from './simulate.js';
