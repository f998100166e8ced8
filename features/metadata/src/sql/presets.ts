/** The options of a preset query. */
export interface PresetQueryOptions {
  /** How many rows are shown. */
  readonly top: number;
  /** Data that nobody has used for this long is cold. */
  readonly days: number;
  /** The table of an earlier state, as SQL. */
  readonly before: string | undefined;
}

/** A query that can be run by its name. */
export interface PresetQuery {
  readonly summary: string;
  /** The column that is also shown as bars. */
  readonly bars: string;
  sql(choices: PresetQueryOptions): string;
}

/** Smaller files cost the namenode much memory for little data. */
const SMALL_BYTES = 16 * 1024 ** 2;

/** The names of all presets, in the order of the help text. */
export const PRESET_QUERIES: Readonly<Record<string, PresetQuery>> = {
  largest: {
    summary: 'the directories whose own files use the most space, including files that only snapshots retain',
    bars: 'space',
    sql: ({ top }) => `
      with below as (
        select parent as path, sum(files) as files, sum(length) as length, sum(space) as space
        from directories group by parent),
      own as (
        select path as directory, d.files - coalesce(b.files, 0) as files,
          d.length - coalesce(b.length, 0) as length, d.space - coalesce(b.space, 0) as space
        from directories d left join below b using (path))
      from own where files > 0 or space > 0 order by space desc, directory limit ${top}`,
  },
  small: {
    summary: 'directories with many small files, and how many files would be saved by merging them',
    bars: 'saved',
    sql: ({ top }) => `
      select parent as directory, count(*) as small_files, sum(length) as length,
        greatest(1, ceil(sum(length) / max(block_size)))::bigint as merged, small_files - merged as saved
      from files where length < ${SMALL_BYTES} and not open and target is null
      group by parent having saved > 0 order by saved desc, directory limit ${top}`,
  },
  cold: {
    summary: 'data that nobody has read or changed for --days, by owner',
    bars: 'space',
    sql: ({ top, days }) => `
      select owner, count(*) as files, sum(length) as length, sum(space) as space,
        max(greatest(accessed, modified)) as last_used
      from files where greatest(accessed, modified) < now() - interval ${days} day
      group by owner order by space desc, owner limit ${top}`,
  },
  duplicates: {
    summary: 'files with the same content, by the digests of their blocks',
    bars: 'wasted',
    sql: ({ top }) => `
      with contents as (
        select path, string_agg(digest, ' ' order by position) as content, sum(length) as length
        from blocks group by path having count(digest) = count(*))
      select count(*) as copies, any_value(length) as length, (copies - 1) * any_value(length) as wasted,
        min(path) as first, max(path) as last
      from contents group by content, contents.length having copies > 1 order by wasted desc, first limit ${top}`,
  },
  owners: {
    summary: 'files and space by owner',
    bars: 'space',
    sql: ({ top }) => `
      select owner, count(*) as files, sum(length) as length, sum(space) as space
      from files group by owner order by space desc, owner limit ${top}`,
  },
  extensions: {
    summary: 'files and space by file extension',
    bars: 'space',
    sql: ({ top }) => `
      select coalesce(extension, '') as extension, count(*) as files, sum(length) as length, sum(space) as space
      from files group by extension order by space desc, extension limit ${top}`,
  },
  sizes: {
    summary: 'how many files there are of each size',
    bars: 'files',
    sql: () => `
      select case when length = 0 then 0 else (2 ^ ceil(log2(length)))::bigint end as size_up_to,
        count(*) as files, sum(length) as length
      from files group by all order by size_up_to`,
  },
  ages: {
    summary: 'how much data was written in each month',
    bars: 'length',
    sql: () => `
      select strftime(modified, '%Y-%m') as month, count(*) as files, sum(length) as length
      from files group by month order by month`,
  },
  open: {
    summary: 'the files that are open for writing, oldest first',
    bars: 'length',
    sql: ({ top }) => `
      select path, owner, modified, length from files where open order by modified, path limit ${top}`,
  },
  growth: {
    summary: 'the directories that have grown most since --before, which names an earlier export or a snapshot',
    bars: 'growth',
    sql: ({ top, before }) => `
      with present as (select parent as directory, count(*) as files, sum(length) as length from files group by parent),
        earlier as (select parent as directory, count(*) as files, sum(length) as length from ${before} group by parent)
      select directory, coalesce(present.files, 0) - coalesce(earlier.files, 0) as new_files,
        coalesce(present.length, 0) - coalesce(earlier.length, 0) as growth, coalesce(present.length, 0) as length
      from present full join earlier using (directory)
      where growth <> 0 or new_files <> 0 order by growth desc, directory limit ${top}`,
  },
};
