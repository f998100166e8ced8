import { quoteSqlLiteral } from './duckdb.js';

type Columns = Readonly<Record<string, 'varchar' | 'integer' | 'bigint' | 'timestamptz' | 'boolean'>>;

const ENTRY = { path: 'varchar', parent: 'varchar', name: 'varchar', depth: 'integer' } as const;
const OWNER = { owner: 'varchar', group: 'varchar', mode: 'varchar' } as const;
const BLOCK = { path: 'varchar', position: 'integer', block: 'bigint' } as const;
const ATTRIBUTES = { acl: 'varchar', attributes: 'varchar' } as const;

/** The tables of an export, with their columns and the types that DuckDB gives them. */
export const SQL_TABLE_SCHEMAS: Readonly<Record<string, Columns>> = {
  files: {
    ...ENTRY,
    extension: 'varchar',
    ...OWNER,
    length: 'bigint',
    space: 'bigint',
    replication: 'integer',
    block_size: 'bigint',
    blocks: 'integer',
    modified: 'timestamptz',
    accessed: 'timestamptz',
    storage_policy: 'varchar',
    ...ATTRIBUTES,
    open: 'boolean',
    target: 'varchar',
    id: 'bigint',
    ec_policy: 'varchar',
  },
  directories: {
    ...ENTRY,
    ...OWNER,
    entries: 'integer',
    files: 'bigint',
    directories: 'bigint',
    length: 'bigint',
    space: 'bigint',
    modified: 'timestamptz',
    storage_policy: 'varchar',
    name_quota: 'bigint',
    space_quota: 'bigint',
    ...ATTRIBUTES,
    id: 'bigint',
  },
  blocks: {
    ...BLOCK,
    stamp: 'bigint',
    offset: 'bigint',
    length: 'bigint',
    state: 'varchar',
    replication: 'integer',
    replicas: 'integer',
    digest: 'varchar',
    block_group: 'varchar',
  },
  replicas: {
    ...BLOCK,
    datanode: 'varchar',
    rack: 'varchar',
    volume: 'varchar',
    storage_type: 'varchar',
    state: 'varchar',
    length: 'bigint',
    stamp: 'bigint',
    digest: 'varchar',
    block_group: 'varchar',
    block_index: 'integer',
  },
};

/** Most of an export is the names of files, and few queries need them. */
const NAMES = ['path', 'name'];

/** The columns of an export without the names of files. */
export function columnsWithoutFileNames(table: string): readonly string[] {
  return Object.keys(SQL_TABLE_SCHEMAS[table] as Columns).filter((name) => !NAMES.includes(name));
}

export function needsFileNameColumns(columns: readonly string[]): boolean {
  return columns.some((name) => NAMES.includes(name));
}

/** SQL for empty tables with all columns. */
export function createEmptyTablesSql(): string {
  const definitions = Object.entries(SQL_TABLE_SCHEMAS).map(([table, columns]) => {
    const list = Object.entries(columns).map(([name, type]) => `"${name}" ${type}`);
    return `create table ${table} (${list.join(', ')})`;
  });
  return definitions.join(';');
}

/** SQL that replaces an empty table by an export. Columns that the export does not have are null. */
export function loadTableSql(table: string, source: string, hasNames: boolean): string {
  const list = Object.entries(SQL_TABLE_SCHEMAS[table] as Columns).map(([name, type]) =>
    hasNames || !NAMES.includes(name) ? `"${name}"` : `null::${type} as "${name}"`,
  );
  return `drop table ${table}; create view ${table} as select ${list.join(', ')} from ${source}`;
}

/** Where a snapshot of a directory is. */
export function snapshotPath(directory: string, snapshot: string): string {
  return `${directory.replace(/\/$/, '')}/.snapshot/${snapshot}`;
}

/** SQL for the files of a snapshot, with directories that can be compared with the present ones. */
export function snapshotFilesSql(source: string, snapshot: string): string {
  return `(select * replace (replace(parent, ${quoteSqlLiteral(`/.snapshot/${snapshot}`)}, '') as parent) from ${source})`;
}

/** The columns of the tables and of the predefined queries that hold bytes. */
const BYTE_COLUMN = '(length|space|block_size|space_quota|size_up_to|wasted|growth|(\\w+_)?bytes)';
const BYTE_RESULT = new RegExp(
  `^(${BYTE_COLUMN}|(sum|min|max|avg|median|any_value)\\((\\w+\\.)?"?${BYTE_COLUMN}"?\\))$`,
  'i',
);

/**
 * Whether the numbers of a result column are bytes, by its name: a column of bytes, or an aggregate of one, such as
 * "sum(length)". Any other expression or alias may have another unit.
 */
export function isByteSizeColumn(column: string): boolean {
  return BYTE_RESULT.test(column);
}
