export type { Command, CommandContext, CommandEntry, Feature, NamenodeFlag, NamenodeInvocation } from './command.js';
export { helpOf, settingsOfFeatures } from './command.js';
export type { Finding } from './finding.js';
export { advice, failed, fine, unknown } from './finding.js';
