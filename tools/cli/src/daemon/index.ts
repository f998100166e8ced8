export { ABORT, CHECK, DATANODE, KMS, NAMENODE, PREPARE, RESTORE, S3 } from './commands.js';
export { type Configured, configure } from './configure.js';
export { type Env, systemEnv } from './env.js';
export { type Running, runInForeground } from './foreground.js';
export { reasonOf } from './reasons.js';
export { notifyStarted } from './started.js';
