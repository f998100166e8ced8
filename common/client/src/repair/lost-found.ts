import { posix } from 'node:path';
import { encodeToBytes } from '@rfs/base/bytes';
import { PerFileEncryptionInfoProto, XAttrProto_XAttrNamespaceProto as XAttrNamespace } from '@rfs/protocol/messages';
import type { NamenodeConnector } from '../data-movement/index.js';
import type { DfsClient } from '../dfs/index.js';
import {
  type ByteRange,
  type DamagedFile,
  examineDamagedFile,
  type FileContentVersion,
  ioExceptionError,
  locateBlocksForRepair,
} from './damaged-file.js';

const LOST_FOUND = '/lost+found';
/** Only the owner may read a copy, because it lacks the protection of the file's directories and access policies. */
const PRIVATE = { directory: 0o700, file: 0o600 };

/** The readable ranges of a damaged file, and the directory for their copies. */
export interface LostFoundPlan {
  readonly ranges: readonly ByteRange[];
  readonly directory: string;
}

export interface LostFoundRequest extends FileContentVersion {
  /** If false, the loss is only proved. */
  readonly copies: boolean;
}

/**
 * Proves that a closed file has lost bytes, and copies the readable ones to /lost+found (`fsck -move`). Throws
 * FailureError if the file must not be deleted.
 * @param caller the client of the user who runs fsck. It reads and writes all data
 */
export async function rescueToLostFound(
  connector: NamenodeConnector,
  caller: DfsClient,
  { path, version, copies }: LostFoundRequest,
): Promise<LostFoundPlan> {
  const file = await examineDamagedFile(
    caller,
    { path, version },
    await locateBlocksForRepair(connector.namenodes, path, version),
  );
  if (file.readable[0]?.from === 0 && file.readable[0].to === file.located.fileLength)
    throw ioExceptionError(
      'All its bytes can be read. If it stays corrupt, "rfs fsck PATH -salvage" rewrites it without loss',
    );
  const remains = await planLostFoundCopies(connector, path, file.readable);
  if (copies) await copyToLostFound(connector, caller, file, remains);
  await file.confirmLosses();
  return remains;
}

/** Chooses the directory: /lost+found/a/b for /a/b. Earlier copies are kept, so later ones get b.1, b.2 and so on. */
export async function planLostFoundCopies(
  { files }: NamenodeConnector,
  path: string,
  ranges: readonly ByteRange[],
): Promise<LostFoundPlan> {
  // No directory may be named .snapshot.
  const first = LOST_FOUND + path.replace('/.snapshot/', '/_snapshot/');
  for (let number = 0; ; number++) {
    const directory = number === 0 ? first : `${first}.${number}`;
    if ((await files.getFileInfo(directory)) === undefined) return { ranges, directory };
  }
}

/** For example "bytes 0-511, 1024-2047 in /lost+found/a". */
export function formatLostFoundPlan({ ranges, directory }: LostFoundPlan): string {
  const listed = ranges.map(({ from, to }) => `${from}-${to - 1}`).join(', ');
  return `${listed === '' ? 'no bytes' : `bytes ${listed}`} in ${directory}`;
}

/**
 * Copies the ranges to the files 0, 1 and so on (NamenodeFsck.copyBlocksToLostFound). The directory gets its name only
 * when all copies are complete and synced. Throws FailureError.
 */
export async function copyToLostFound(
  { files: superuser, random }: NamenodeConnector,
  caller: DfsClient,
  file: DamagedFile,
  { ranges, directory }: LostFoundPlan,
): Promise<void> {
  await superuser.mkdirs(LOST_FOUND);
  const parent = posix.dirname(directory);
  // The name is random, so that concurrent runs cannot mix their copies.
  const staged = `${parent}/${Buffer.from(random.bytes(8)).toString('hex')}._COPYING_`;
  await caller.mkdirs(staged, PRIVATE.directory);
  try {
    for (const [index, range] of ranges.entries()) await copyRange(caller, file, range, `${staged}/${index}`);
    await caller.rename2(staged, directory);
  } catch (error) {
    await caller.delete(staged, true);
    throw error;
  }
}

/** Encrypted bytes stay encrypted outside their zone. Their copy has the encrypted key and the offset that decrypt them. */
async function copyRange(files: DfsClient, file: DamagedFile, range: ByteRange, path: string): Promise<void> {
  const output = await files.create(path, { mode: PRIVATE.file, syncBlocks: true, createParent: false });
  try {
    for await (const piece of file.read(range)) await output.write(piece);
    await output.close();
  } finally {
    output.abort();
  }
  const { fileEncryptionInfo } = file.located;
  if (fileEncryptionInfo === undefined) return;
  const set = (name: string, value: Uint8Array) =>
    files.attributes.setXAttr(path, { namespace: XAttrNamespace.USER, name, value });
  await set('fsck.offset', Buffer.from(String(range.from)));
  await set('fsck.encryption.info', encodeToBytes(PerFileEncryptionInfoProto, fileEncryptionInfo));
}
