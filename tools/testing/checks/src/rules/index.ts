export { bannedCalls, staleSeams } from './banned.js';
export { importCycles } from './cycles.js';
export { describe, type Finding, type Project } from './finding.js';
export { constantGauges } from './gauges.js';
export { layers } from './layers.js';
export { leftovers } from './leftovers.js';
export { unreadOptions } from './options.js';
export { spreadArguments, spreadDependencies } from './spreads.js';
export { retiredWords, retiredWordsIn } from './words.js';
