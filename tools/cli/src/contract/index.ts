export type { Command, CommandContext, CommandEntry, Feature, NamenodeFlag, NamenodeInvocation } from './command.js';
export { captureCommandHelp, settingsOfFeatures } from './command.js';
export type { DoctorFinding } from './finding.js';
export { adviceFinding, errorFinding, inconclusiveFinding, okFinding } from './finding.js';
