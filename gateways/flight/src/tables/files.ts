import { FailureError } from '@rfs/base/failure';
import type { CreateFileOptions, DfsClient, DfsInputStream, DfsOutputStream, FileStatus } from '@rfs/client/dfs';
import { failure } from '@rfs/protocol/exceptions';
import { FlightRefusal, invalid, unsupported } from '../errors.js';
import { status } from '../status.js';
import { commonType, type PartitionValue, partitionsOf } from './partitions.js';
import { checkAncestors, checkEntry } from './table-formats.js';

/** A file that is open for reading. */
export type StoredFile = Pick<DfsInputStream, 'lengthBytes' | 'read' | 'stream'>;

/** What Flight needs of a DFS client. Each user has their own. */
export interface UserFiles extends Pick<DfsClient, 'getFileInfo' | 'list' | 'blockLocations' | 'delete' | 'mkdirs'> {
  open(path: string): Promise<StoredFile>;
  create(path: string, options: CreateFileOptions): Promise<Pick<DfsOutputStream, 'write' | 'publish' | 'abort'>>;
}

export type Format = 'parquet' | 'arrow';

/** A file as it was at some time. */
export interface FileVersion {
  readonly path: string;
  /** Changes when the file is replaced or its content changes. */
  readonly version: string;
}

/** A file with a part of a table's rows. */
export interface TableFile extends FileVersion {
  readonly lengthBytes: number;
  readonly partitions: readonly PartitionValue[];
}

const EXTENSIONS: ReadonlyMap<string, Format> = new Map([
  ['parquet', 'parquet'],
  ['parq', 'parquet'],
  ['arrow', 'arrow'],
  ['feather', 'arrow'],
  ['ipc', 'arrow'],
]);
/** The maximum number of files in a table, because the list is held in memory. */
const MAX_FILES = 100_000;

/** The format that a file's extension indicates; undefined for other extensions. */
export function formatOfName(path: string): Format | undefined {
  return EXTENSIONS.get(/\.([a-z]+)$/.exec(path)?.[1] ?? '');
}

/** The format of a file, by its first bytes: Hive gives its files no extension. Undefined for other formats. */
export async function formatOf(file: StoredFile): Promise<Format | undefined> {
  const start = Buffer.alloc(6);
  await file.read(0, start);
  const magic = start.toString('latin1');
  if (magic.startsWith('PAR1')) return 'parquet';
  return magic === 'ARROW1' ? 'arrow' : undefined;
}

/** Spark and Hive do not read files and directories with these names as data (HadoopFSUtils.shouldFilterOutPathName). */
export function isHidden(path: string): boolean {
  const name = path.slice(path.lastIndexOf('/') + 1);
  return (name.startsWith('_') && !name.includes('=')) || name.startsWith('.') || name.endsWith('._COPYING_');
}

/**
 * The files of the table at `path`: a single file, or all files below a directory, sorted by path. Directories
 * `name=value` give partition columns. Throws when there is no such path, no data in it, or a table format such as Delta.
 */
export async function filesOf(files: UserFiles, path: string): Promise<readonly TableFile[]> {
  const root = await files.getFileInfo(path);
  if (root === undefined) throw new FailureError(failure('FileNotFoundException', `File does not exist: ${path}`));
  if (root.kind === 'file') return [{ path, version: versionOf(root), lengthBytes: root.lengthBytes, partitions: [] }];
  await checkAncestors(files, path);
  const found: FileStatus[] = [];
  for await (const file of dataFiles(files, path)) {
    if (found.push(file) > MAX_FILES) {
      throw new FlightRefusal(
        status.RESOURCE_EXHAUSTED,
        `${path} has more than ${MAX_FILES} files. Read its directories one by one`,
      );
    }
  }
  if (found.length === 0) throw invalid(`${path} contains no Parquet or Arrow files`);
  return withPartitions(found, path);
}

/** All files below a directory that are neither hidden nor empty. Subdirectories are listed lazily. */
export async function* dataFiles(files: UserFiles, directory: string): AsyncGenerator<FileStatus, void> {
  for await (const entry of files.list(directory)) {
    checkEntry(entry);
    if (isHidden(entry.path)) continue;
    if (entry.kind === 'link') throw unsupported(`${entry.path} is a symbolic link, which a table cannot contain`);
    if (entry.kind === 'directory') yield* dataFiles(files, entry.path);
    else if (entry.lengthBytes > 0) yield entry;
  }
}

/** Throws FAILED_PRECONDITION if the file has been changed, replaced or deleted. */
export async function checkUnchanged(files: UserFiles, { path, version }: FileVersion): Promise<void> {
  const now = await files.getFileInfo(path);
  if (now === undefined || versionOf(now) !== version) {
    throw new FlightRefusal(status.FAILED_PRECONDITION, 'The file has changed. Request the FlightInfo again');
  }
}

function versionOf({ fileId, modifiedMs, lengthBytes }: FileStatus): string {
  return `${fileId}-${modifiedMs}-${lengthBytes}`;
}

function withPartitions(found: readonly FileStatus[], root: string): readonly TableFile[] {
  const each = found.map(({ path }) =>
    partitionsOf(
      path
        .slice(root === '/' ? 1 : root.length + 1)
        .split('/')
        .slice(0, -1),
    ),
  );
  const names = each[0]!.map(({ name }) => name);
  if (new Set(names).size < names.length) throw invalid(`${found[0]!.path} has a partition column twice`);
  const wrong = each.findIndex((values) => values.map(({ name }) => name).join('/') !== names.join('/'));
  if (wrong >= 0) throw invalid(`${found[wrong]!.path} has other partition columns than ${found[0]!.path}`);
  const types = names.map((_, index) => commonType(each.map((values) => values[index]!.value)));
  return found.map((file, at) => ({
    path: file.path,
    version: versionOf(file),
    lengthBytes: file.lengthBytes,
    partitions: each[at]!.map(({ name, value }, index) => ({ name, type: types[index]!, value })),
  }));
}
