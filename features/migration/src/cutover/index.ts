// Migration from Apache HDFS (docs/migrate/from-hdfs.md). A namenode loads this module only on demand.
export type { FindingDisposition, ImportProgress } from '../import/index.js';
export { type AbortCutoverResult, abortCutover } from './abort.js';
export { prepareAdoption, runCutover } from './adopt.js';
export { type CheckedImage, checkMigration, type MigrationCheckResult } from './check.js';
