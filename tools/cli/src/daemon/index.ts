export { DATANODE, KMS, namenodeSettings, S3 } from './commands.js';
export { configure } from './configure.js';
export { type Env, systemEnv } from './env.js';
export { type DaemonMessage, runInForeground } from './foreground.js';
export { reasonOf } from './reasons.js';
export { notifyStarted } from './started.js';
