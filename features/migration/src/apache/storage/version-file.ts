import { join } from 'node:path';
import { readTextIfExists } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import { parseProperties } from '@rfs/base/java-text';

const MAX_VERSION_BYTES = 1 << 16;

/** The storage type of a name directory. */
export const NAME_NODE_STORAGE_TYPE = 'NAME_NODE';

/** The storage type of a fenced name directory. Apache's namenode exits with "No enum constant" and this text. */
export const FENCED_STORAGE_TYPE =
  'NAME_NODE - rfs has taken over this file system. This image is stale, and a namenode that started from it would ' +
  'delete all newer blocks. To roll back, run rfs namenode --export, or rfs adopt --abort if the cutover has not finished';

/** What the file `current/VERSION` of a name directory says (NNStorage). */
export interface ApacheVersionFile {
  readonly namespaceId: number;
  readonly clusterId: string;
  readonly blockPoolId: string;
  /** The time of the format or of the last upgrade. Datanodes compare it with their own. */
  readonly cTime: number;
  readonly layoutVersion: number;
  /** True if Apache cannot start from this directory, because of `fenceApache`. */
  readonly isFenced: boolean;
}

export const versionFilePath = (directory: string): string => join(directory, 'current', 'VERSION');

/** The entries of VERSION; undefined if the directory is not formatted. */
export async function readVersionFileEntries(directory: string): Promise<Map<string, string> | undefined> {
  const text = await readTextIfExists(versionFilePath(directory), MAX_VERSION_BYTES);
  return text === undefined ? undefined : parseProperties(text);
}

/** Undefined if the directory is not formatted. Throws StartRefused if it is not one of a namenode. */
export async function readVersionFile(directory: string): Promise<ApacheVersionFile | undefined> {
  const entries = await readVersionFileEntries(directory);
  if (entries === undefined) return undefined;
  const entry = (key: string, pattern: RegExp): string => {
    const value = entries.get(key);
    if (value !== undefined && pattern.test(value)) return value;
    throw new StartRefused(
      `${versionFilePath(directory)} has ${value === undefined ? `no ${key}` : `${key}=${value}`}, so it is damaged or not ` +
        "that of Apache's namenode. Correct dfs.namenode.name.dir, or copy the file from another name directory",
    );
  };
  return {
    isFenced: entry('storageType', /^NAME_NODE/) !== NAME_NODE_STORAGE_TYPE,
    namespaceId: Number(entry('namespaceID', /^\d{1,10}$/)),
    clusterId: entry('clusterID', /./),
    blockPoolId: entry('blockpoolID', /^[^/]+$/),
    cTime: Number(entry('cTime', /^\d{1,15}$/)),
    layoutVersion: Number(entry('layoutVersion', /^-\d{1,3}$/)),
  };
}
