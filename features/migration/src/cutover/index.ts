// Moving in from Apache HDFS (docs/guides/clusters/moving-in.md). A namenode loads this only when it is asked to.
export type { Fate, Progress } from '../import/index.js';
export { type Aborted, abortCutover } from './abort.js';
export { adopt, prepareAdoption } from './adopt.js';
export { type Checked, type CheckedImage, checkMigration } from './check.js';
