import { FailureError } from '@rfs/base/failure';
import { refusalError } from '@rfs/protocol/exceptions';
import type { LocatedBlockProto, LocatedBlocksProto } from '@rfs/protocol/messages';
import type { DfsClient } from '../dfs/index.js';
import type { NamenodeCalls } from '../namenodes/index.js';
import { type DfsInputStream, NoValidReplicaForRangeError } from '../reading/index.js';

/** The bytes of a file from the offset `from` up to, but not including, `to`. */
export interface ByteRange {
  readonly from: number;
  readonly to: number;
}

/** One content version of the file at a path. */
export interface FileContentVersion {
  readonly path: string;
  readonly version: string;
  /** For an open file: the greatest possible length of its last block. */
  readonly lastBlockBytes?: number;
}

/** A file whose damage was examined. Its methods throw FailureError, also if the file has changed since. */
export interface DamagedFile {
  readonly located: LocatedBlocksProto;
  /** The intact blocks, and the verified prefix of each other block. Adjacent ranges are merged. */
  readonly readable: readonly ByteRange[];
  /** The stored bytes of a readable range. They are not decrypted. */
  read(range: ByteRange): AsyncGenerator<Uint8Array, void>;
  /** Throws if a lost byte has become readable, for example because a datanode has returned. */
  confirmLosses(): Promise<void>;
}

/** All blocks of a file as the leader knows them. Throws FailureError while the leader may not know all replicas. */
export async function locateBlocksForRepair(
  namenodes: NamenodeCalls,
  path: string,
  version?: string,
): Promise<LocatedBlocksProto> {
  const request = { src: path, offset: 0, length: Number.MAX_SAFE_INTEGER, rfsIfVersion: version, rfsIsRepair: true };
  const { locations } = await namenodes.call('getBlockLocations', request);
  if (locations === undefined) throw ioExceptionError(`${path} does not exist`);
  return locations;
}

/**
 * Finds the readable bytes of a file. A byte is lost only if the leader does not list its block as intact, and every
 * datanode with a replica responds that it has no valid copy of the byte. Any other failure throws FailureError.
 * @param located the result of `locateBlocksForRepair`
 */
export async function examineDamagedFile(
  files: DfsClient,
  file: FileContentVersion,
  located: LocatedBlocksProto,
): Promise<DamagedFile> {
  const { path, ...expected } = file;
  const open = () => files.open(path, { ...expected, raw: true, retries: false, isRepair: true });
  const input = await open();
  const readable: ByteRange[] = [];
  const lostOffsets: number[] = [];
  const blocks = blocksOf(located);
  for (const [index, { offset: from, corrupt }] of blocks.entries()) {
    const end = blocks[index + 1]?.offset ?? input.lengthBytes;
    const to = corrupt ? await verifiedEnd(input, from, end) : end;
    if (to < end) lostOffsets.push(to);
    if (to > from) readable.push({ from: readable.at(-1)?.to === from ? readable.pop()!.from : from, to });
  }
  return {
    located,
    readable,
    async *read({ from, to }) {
      const end = yield* verifiedPrefix(input, from, to);
      if (end < to) throw ioExceptionError(`More damage was found at byte ${end}. Try again`);
    },
    async confirmLosses() {
      const fresh = await open();
      for (const offset of lostOffsets)
        if (await isReadable(fresh, offset)) throw ioExceptionError(`Byte ${offset} has become readable. Try again`);
    },
  };
}

export function ioExceptionError(message: string): FailureError {
  return refusalError('IOException', message);
}

/** The namenode may list an unfinished last block only separately. */
function blocksOf({ blocks, lastBlock }: LocatedBlocksProto): LocatedBlockProto[] {
  return lastBlock === undefined || blocks.at(-1)?.b.blockId === lastBlock.b.blockId ? blocks : [...blocks, lastBlock];
}

async function verifiedEnd(input: DfsInputStream, from: number, to: number): Promise<number> {
  let end = from;
  for await (const piece of verifiedPrefix(input, from, to)) end += piece.length;
  return end;
}

/**
 * Yields the bytes from `from` up to `to` or the first lost byte, and returns where they end. A datanode refuses a whole
 * packet or range if a part of it is damaged or absent, so a range that fails is bisected.
 */
async function* verifiedPrefix(input: DfsInputStream, from: number, to: number): AsyncGenerator<Uint8Array, number> {
  let at = from;
  try {
    for await (const piece of input.stream(from, to - from)) {
      at += piece.length;
      yield piece;
    }
    return at;
  } catch (error) {
    if (!(error instanceof FailureError && error.failure.code === 'BlockMissingException')) throw error;
    if (!(await isReadable(input, at))) return at;
    if (to - from === 1) throw error;
  }
  const middle = at + Math.ceil((to - at) / 2);
  const end = yield* verifiedPrefix(input, at, middle);
  return end < middle ? end : yield* verifiedPrefix(input, middle, to);
}

async function isReadable(input: DfsInputStream, offset: number): Promise<boolean> {
  try {
    await input.read(offset, new Uint8Array(1));
    return true;
  } catch (error) {
    if (error instanceof NoValidReplicaForRangeError) return false;
    if (!(error instanceof FailureError && error.failure.code === 'BlockMissingException')) throw error;
    throw ioExceptionError(
      `A datanode that may have byte ${offset} could not serve it. Start it or check its log, and try again. ${error.message}`,
    );
  }
}
