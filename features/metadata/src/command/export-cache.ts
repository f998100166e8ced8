import { join } from 'node:path';
import { blake3 } from '@rfs/base/checksum';
import type { Clock } from '@rfs/base/env';
import type { CommandContext } from '@rfs/cli/contract';
import { type GenericOptions, openMetadataExportClient } from '@rfs/cli/hadoop';
import { openNamespaceExport } from '@rfs/client/http';
import { columnsWithoutFileNames } from '../sql/index.js';
import {
  createPrivateDirectory,
  fileSizeOf,
  readJson,
  removeFilesOlderThan,
  touchFile,
  writeFileAtomically,
  writeJson,
} from './local-files.js';

/** The newest export of a table. */
interface Note {
  /** Its ETag, which identifies the cluster, the state of the namespace and the caller. */
  readonly tag: string;
  readonly time: string;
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
/** A replaced export is kept for this long after its last use, because another query may be reading it. */
const REPLACED_KEPT_MS = 60_000;
/** The environment variables that select the cluster or the credentials. */
const IDENTIFYING_VARIABLES = [
  'HADOOP_CONF_DIR',
  'HADOOP_USER_NAME',
  'HADOOP_TOKEN_FILE_LOCATION',
  'KRB5CCNAME',
  'KRB5PRINCIPAL',
  'RFS_TLS_DIRECTORY',
];

/**
 * A local cache of the exports of earlier queries. An export is reused only if a namenode confirms that it would send
 * the same one to this caller now.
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
   * The present state of everything at and below `path`. The table has the names of files if they are needed, or if an
   * earlier query needed them.
   */
  async get(table: string, path: string, withNames: boolean): Promise<ExportedTable> {
    const { generic, context, directory, clock } = this;
    // An error must come before the download, whose open connection would keep the process running.
    await createPrivateDirectory(directory);
    const complete = this.nameOf(table, path);
    const hasNames = withNames || (await fileSizeOf(join(directory, `${complete}.json`))) !== undefined;
    const name = hasNames ? complete : `${complete}-short`;
    const noteFile = join(directory, `${name}.json`);
    // The note determines the name of the file, so concurrent queries cannot pair one's note with another's export.
    const fileOf = ({ tag, time }: Note): string => join(directory, `${name}.${digestOf([tag, time])}.parquet`);
    const noted = (await readJson(noteFile)) as Note | undefined;
    const kept = noted !== undefined && (await fileSizeOf(fileOf(noted))) !== undefined ? noted : undefined;

    const columns = hasNames ? undefined : columnsWithoutFileNames(table);
    const found = openMetadataExportClient(generic, context, path);
    const wanted = { path: found.path, table, format: 'parquet', columns };
    const opened = await openNamespaceExport(found.client, wanted, kept?.tag);
    const nowMs = clock.nowMs();
    const { tag, time } = opened === 'unchanged' ? (kept as Note) : opened;
    const file = fileOf({ tag, time });
    if (opened === 'unchanged') await touchFile(file, nowMs);
    else {
      await removeFilesOlderThan(directory, '', nowMs - KEPT_MS);
      await removeFilesOlderThan(directory, `${name}.`, nowMs - REPLACED_KEPT_MS);
      await writeFileAtomically(file, opened.bytes);
    }
    await writeJson(noteFile, { tag, time } satisfies Note);
    return { file, time, hasNames };
  }

  /** Exports for different clusters and credentials do not replace each other. */
  private nameOf(table: string, path: string): string {
    const { fs, confDirectory, confFiles, properties } = this.generic;
    const variables = IDENTIFYING_VARIABLES.map((name) => this.context.environment[name]);
    const whose = [fs, confDirectory, confFiles, properties, variables, path];
    return `${table}-${digestOf(whose)}`;
  }
}

function digestOf(value: unknown): string {
  return Buffer.from(blake3(Buffer.from(JSON.stringify(value)))).toString('hex', 0, 16);
}
