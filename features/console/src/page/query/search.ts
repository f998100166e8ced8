/** SQL that finds files and directories by name, like the filter of a directory: `*` stands for anything. */
export function buildNameSearchSql(name: string): string {
  const escaped = name.replace(/[\\%_]/g, '\\$&').replaceAll("'", "''");
  const pattern = name.includes('*') ? escaped.replaceAll('*', '%') : `%${escaped}%`;
  return [
    'select path, kind, length, owner, modified',
    "from (select *, 'directory' as kind from directories",
    "  union all by name select *, 'file' as kind from files)",
    `where name ilike '${pattern}' escape '\\' order by path`,
  ].join('\n');
}
