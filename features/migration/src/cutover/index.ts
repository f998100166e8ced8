// Migration from Apache HDFS (docs/guides/clusters/migration.md). A namenode loads this module only on demand.
export type { Fate, Progress } from '../import/index.js';
export { type Aborted, abortCutover } from './abort.js';
export { adopt, prepareAdoption } from './adopt.js';
export { type Checked, type CheckedImage, checkMigration } from './check.js';
