import { join } from 'node:path';
import { blake3 } from '@rfs/base/checksum';
import type { Clock } from '@rfs/base/env';
import type { CommandContext } from '@rfs/cli/contract';
import type { GenericOptions } from '@rfs/cli/hadoop';
import { columnsWithoutFileNames } from '../sql/index.js';
import {
  createPrivateDirectory,
  fileSizeOf,
  readJson,
  removeFilesOlderThan,
  writeFileAtomically,
  writeJson,
} from './local-files.js';

/** The metadata of a cached export: its namespace state, and when that state was last confirmed as current. */
interface Note {
  readonly tag: string;
  readonly time: string;
  readonly checkedMs: number;
}

/** A table that is ready to be read. */
export interface ExportedTable {
  readonly file: string;
  /** The time of the state that it shows. */
  readonly time: string;
  /** Whether it has the columns with the names of files. */
  readonly hasNames: boolean;
}

/** Exports that no query has used for this long are deleted. */
const KEPT_MS = 7 * 86_400_000;
/** An export larger than this takes at least half a second, so by default it is reused for `LARGE_AGE_MS`. */
const LARGE_BYTES = 8 << 20;
/** Like `LARGE_BYTES`, for an export without file names. */
const LARGE_SHORT_BYTES = 1 << 20;
const LARGE_AGE_MS = 60_000;
/** The environment variables that select the cluster or the credentials. */
const IDENTIFYING_VARIABLES = [
  'HADOOP_CONF_DIR',
  'HADOOP_USER_NAME',
  'HADOOP_TOKEN_FILE_LOCATION',
  'KRB5CCNAME',
  'RFS_TLS_DIRECTORY',
];

/**
 * A local cache of the exports of earlier queries. An export is reused if it is recent enough, or if the namenode
 * reports that nothing has changed since.
 */
export class ExportCache {
  private readonly generic: GenericOptions;
  private readonly context: CommandContext;
  private readonly clock: Clock;
  private readonly directory: string;

  constructor(generic: GenericOptions, context: CommandContext, clock: Clock) {
    const { XDG_CACHE_HOME, HOME } = context.environment;
    this.generic = generic;
    this.context = context;
    this.clock = clock;
    this.directory = join(XDG_CACHE_HOME || join(HOME || context.workingDirectory, '.cache'), 'rfs-tables');
  }

  /**
   * A table of everything at and below `path`, in a state that was the newest one at most `maxAgeMs` ago. Without
   * `maxAgeMs`, it is the present state, unless the table is large. It has the names of files if they are needed, or if
   * an earlier query needed them.
   */
  async get(table: string, path: string, withNames: boolean, maxAgeMs?: number): Promise<ExportedTable> {
    const { generic, context, directory, clock } = this;
    const complete = join(directory, this.nameOf(table, path));
    const hasNames = withNames || (await fileSizeOf(`${complete}.parquet`)) !== undefined;
    const name = hasNames ? complete : `${complete}-short`;
    const file = `${name}.parquet`;
    // The export file may have been deleted as expired, because it is older than its metadata file.
    const size = await fileSizeOf(file);
    const note = size === undefined ? undefined : ((await readJson(`${name}.json`)) as Note | undefined);
    const usableMs = maxAgeMs ?? ((size ?? 0) > (hasNames ? LARGE_BYTES : LARGE_SHORT_BYTES) ? LARGE_AGE_MS : 0);
    const nowMs = clock.nowMs();
    if (note !== undefined && nowMs - note.checkedMs < usableMs) return { file, time: note.time, hasNames };
    // PERF: most queries use an earlier export, and then the code that talks to namenodes is not loaded.
    const [{ openMetadataExportClient }, { openNamespaceExport }] = await Promise.all([
      import('@rfs/cli/hadoop'),
      import('@rfs/client/http'),
    ]);
    const columns = hasNames ? undefined : columnsWithoutFileNames(table);
    const found = openMetadataExportClient(generic, context, path);
    const wanted = { path: found.path, table, format: 'parquet', columns };
    const opened = await openNamespaceExport(found.client, wanted, note?.tag);
    if (opened === 'unchanged' && note !== undefined) {
      await writeJson(`${name}.json`, { ...note, checkedMs: nowMs });
      return { file, time: note.time, hasNames };
    }
    if (opened === 'unchanged') return this.get(table, path, withNames, maxAgeMs);
    await createPrivateDirectory(directory);
    await removeFilesOlderThan(directory, nowMs - KEPT_MS);
    await writeFileAtomically(file, opened.bytes);
    const { tag, time } = opened;
    await writeJson(`${name}.json`, { tag, time, checkedMs: nowMs } satisfies Note);
    return { file, time, hasNames };
  }

  /** Each user and each cluster has exports of its own. */
  private nameOf(table: string, path: string): string {
    const { fs, confDirectory, confFiles, properties } = this.generic;
    const variables = IDENTIFYING_VARIABLES.map((name) => this.context.environment[name]);
    const whose = [fs, confDirectory, confFiles, properties, variables, path];
    return `${table}-${Buffer.from(blake3(Buffer.from(JSON.stringify(whose)))).toString('hex', 0, 16)}`;
  }
}
