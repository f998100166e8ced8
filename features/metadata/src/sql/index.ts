// SQL over exports of the namespace, for `rfs meta query` and the console.

export {
  columnsWithoutFileNames,
  createEmptyTablesSql,
  isByteSizeColumn,
  loadTableSql,
  needsFileNameColumns,
  SQL_TABLE_SCHEMAS,
  snapshotFilesSql,
  snapshotPath,
} from './columns.js';
export { DuckDbDatabase, quoteSqlLiteral, SqlError, type SqlResult } from './duckdb.js';
export { PRESET_QUERIES } from './presets.js';
