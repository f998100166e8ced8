export { findBannedCalls, findStaleExemptions } from './banned.js';
export { findImportCycles } from './cycles.js';
export { type Finding, formatFinding, type Project } from './finding.js';
export { findConstantJmxGauges } from './gauges.js';
export { findLayerViolations } from './layers.js';
export { findDevelopmentLeftovers } from './leftovers.js';
export { findUnusedConfigOptions } from './options.js';
export { findSpreadArguments, findSpreadDependencies } from './spreads.js';
