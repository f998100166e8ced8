import type { FileStatus } from '@rfs/client/dfs';
import { DescriptorType, type FlightInfo } from '../generated/flight.js';
import {
  detectFileFormat,
  formatFromExtension,
  isHiddenFileName,
  listDataFiles,
  type UserDfsClient,
} from '../tables/index.js';
import { type FlightPlanningContext, planFlight } from './planning.js';

/**
 * The tables directly in a directory: Parquet and Arrow files, and directories with such files or with partitions.
 * `skipped` is called for those that cannot be read.
 */
export async function* listFlights(
  context: FlightPlanningContext,
  directory: string,
  skipped: (path: string, error: unknown) => void,
): AsyncGenerator<FlightInfo, void> {
  const { files } = context;
  for await (const entry of files.list(directory)) {
    const { path } = entry;
    if (isHiddenFileName(path)) continue;
    const descriptor = { type: DescriptorType.PATH, path: path.slice(1).split('/') };
    try {
      if (!(await isTable(files, entry))) continue;
      yield await planFlight(context, { path, columns: undefined, filter: [] }, descriptor);
    } catch (error) {
      skipped(path, error);
    }
  }
}

async function isTable(files: UserDfsClient, { kind, path, lengthBytes }: FileStatus): Promise<boolean> {
  if (kind === 'file') return formatFromExtension(path) !== undefined && lengthBytes > 0;
  if (kind !== 'directory') return false;
  for await (const file of listDataFiles(files, path)) {
    const directories = file.path
      .slice(path.length + 1)
      .split('/')
      .slice(0, -1);
    if (!directories.every((directory) => directory.includes('='))) return false;
    return (await detectFileFormat(await files.open(file.path))) !== undefined;
  }
  return false;
}
