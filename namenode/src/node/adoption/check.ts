import { statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { ImageReader } from '@rfs/apache/image';
import { newestImage, openApacheStorage } from '@rfs/apache/storage';
import type { Config } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import { type Contents, type Found, surveyImage } from '../../adoption/import/index.js';

/** What the move of a cluster needs, estimated from its image. */
export interface Needs {
  /** Of each namenode while it serves. */
  readonly memoryBytes: number;
  readonly importMemoryBytes: number;
  /** In the first name directory. */
  readonly diskBytes: number;
  readonly importMs: number;
}

/** What `rfs adopt --check` has found in the name directories. */
export interface CheckedImage {
  readonly clusterId: string;
  readonly path: string;
  readonly layoutVersion: number;
  readonly sizeBytes: number;
  readonly txid: number;
  readonly contents: Contents;
  readonly findings: readonly Found[];
  readonly needs: Needs;
  readonly directory: string;
  readonly freeDiskBytes: number;
}

// The figures are measured by bench/src/scale.
const PROCESS_BYTES = 400 << 20;
/** The block map (docs/explanation/scaling.md). */
const MEMORY = { block: 40, replica: 10 };
/** The cache of the image and the buffers of the store, the index of the image, and the history of snapshots. */
const IMPORT_MEMORY = { fixed: 500 << 20, inode: 32, changedInode: 1500 };
/** Rows without names and attributes. A name is in two rows, and the import fills nine tenths of LMDB's pages. */
const DISK = { inode: 95, block: 36, changedInode: 400, factor: 1.2 };
/** How much longer the import takes than the check. */
const IMPORT_FACTOR = 3;

/** Reads Apache's newest image, and changes nothing. Throws StartRefused if there is none, or if it is damaged. */
export async function checkImage(config: Config, clock: Clock): Promise<CheckedImage> {
  const storage = await openApacheStorage(config);
  const startMs = clock.monotonicMs();
  const { path, txid } = await newestImage(storage);
  const image = await ImageReader.open(path, tmpdir());
  try {
    const { contents, findings } = surveyImage(image);
    const needs = needsOf(contents, clock.monotonicMs() - startMs);
    const [directory] = storage.imageDirectories as [string];
    const { bavail, bsize } = await statfs(directory);
    const { layoutVersion, sizeBytes } = image.sections;
    const { clusterId } = storage.version;
    return {
      clusterId,
      path,
      layoutVersion,
      sizeBytes,
      txid,
      contents,
      findings,
      needs,
      directory,
      freeDiskBytes: bavail * bsize,
    };
  } finally {
    image.close();
  }
}

function needsOf(contents: Contents, checkMs: number): Needs {
  const { blocks, replicas, changedInodes, nameBytes, attributeBytes } = contents;
  const inodes = contents.files + contents.directories + contents.links;
  const rowBytes =
    inodes * DISK.inode + blocks * DISK.block + changedInodes * DISK.changedInode + 2 * nameBytes + attributeBytes;
  return {
    memoryBytes: PROCESS_BYTES + blocks * MEMORY.block + replicas * MEMORY.replica,
    importMemoryBytes: IMPORT_MEMORY.fixed + inodes * IMPORT_MEMORY.inode + changedInodes * IMPORT_MEMORY.changedInode,
    diskBytes: Math.ceil(rowBytes * DISK.factor),
    importMs: Math.ceil(checkMs * IMPORT_FACTOR),
  };
}
