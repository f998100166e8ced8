export { DATANODE_COMMAND_SPEC, KMS_COMMAND_SPEC, namenodeSettings, S3_COMMAND_SPEC } from './commands.js';
export { loadDaemonConfig } from './configure.js';
export { createSystemRuntime, type DaemonRuntime } from './env.js';
export { type DaemonToSupervisorMessage, runInForeground } from './foreground.js';
export { notifyLauncherOfStart } from './notify-started.js';
export { explainStartFailure } from './start-failures.js';
