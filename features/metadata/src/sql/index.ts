// SQL over exports of the namespace, for `rfs meta query` and the console.

export {
  earlierFiles,
  emptyTables,
  filledTable,
  hasBytes,
  needsNames,
  shortColumns,
  snapshotPath,
  TABLES,
} from './columns.js';
export { type Answer, Database, quoted, SqlError } from './duckdb.js';
export { PRESETS } from './presets.js';
