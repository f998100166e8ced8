import { crc32 } from 'node:zlib';
import { ByteReader, MalformedBytes } from '@rfs/base/bytes';
import { StartRefused } from '@rfs/base/failure';
import { NEWEST_LAYOUT_VERSION } from '@rfs/protocol/layout-versions';
import { decodeEditOp } from './decode-op.js';
import type { EditOp } from './ops.js';
import { StreamReadBuffer } from './stream-buffer.js';

/** The layout of Hadoop 2.6. During a rolling upgrade, a newer release still writes the old layout. */
const OLDEST_LAYOUT = -60;
/** The layout, and a word of flags. */
const HEADER_BYTES = 8;
/** The opcode, the length and the txid. */
const HEAD_BYTES = 13;
const CHECKSUM_BYTES = 4;
/**
 * dfs.namenode.max.op.size (50 MiB by default) limits only what Apache reads. Its writer has no limit, and the checksum decides
 * whether a length is right. This bounds the memory that a damaged length can claim.
 */
const MAX_OP_BYTES = 1 << 30;
/** OP_INVALID. Apache preallocates the file with this byte. */
const PADDING = 0xff;

/** One copy of a segment of the edit log. */
export interface EditLogSegment {
  /** Its path or URL. */
  readonly name: string;
  readonly firstTxid: number;
  /** The txid at which the segment must end; nothing after it is read. Undefined for an in-progress segment. */
  readonly lastTxid: number | undefined;
  /** True if a namenode may be writing to it now. */
  readonly isGrowing?: boolean;
  /** Its bytes from the start. */
  open(): AsyncIterable<Uint8Array>;
}

/** A segment that cannot be read to its end. */
export class DamagedEditsError extends StartRefused {
  constructor(name: string, offset: number, cause: string) {
    super(
      `${name} is damaged at offset ${offset}: ${cause}. Replace the segment with a good copy, or let Apache ` +
        'repair it with "hdfs namenode -recover"',
    );
  }
}

/**
 * The ops of a segment, with consecutive txids. A segment in progress ends where its writer stopped: an incomplete last
 * op was never acknowledged, and is left out. It counts as damage if a whole op follows it (FSEditLogLoader.scanEditLog).
 * Throws DamagedEditsError after the last good op.
 */
export async function* readEditSegment(segment: EditLogSegment): AsyncGenerator<EditOp, void> {
  const { name, firstTxid, lastTxid = Number.POSITIVE_INFINITY } = segment;
  const isInProgress = segment.lastTxid === undefined;
  const window = new StreamReadBuffer(segment.open());
  const damaged = (cause: string, offset = window.offset) => new DamagedEditsError(name, offset, cause);
  try {
    const layout = (await window.fill(HEADER_BYTES)) ? window.int32(0) : -1;
    const hasHeader = layout !== -1 && layout !== 0;
    if (hasHeader) {
      const problem = headerProblem(layout, window.int32(4));
      if (problem !== undefined) throw damaged(problem);
      window.skip(HEADER_BYTES);
    }
    const reader = new ByteReader(window.bytes);
    for (let txid = firstTxid; txid <= lastTxid; txid++) {
      const length = hasHeader ? await frameLength(window) : 'the header is missing';
      if (typeof length === 'string') {
        const { offset } = window;
        if (!isInProgress) throw damaged(`${length}, where transaction ${txid} of ${lastTxid} should be`);
        if (segment.isGrowing || !(await hasOpFrom(window, txid))) return;
        throw damaged(`${length}, but a later transaction is at offset ${window.offset}`, offset);
      }
      if (txidAt(window) !== txid) throw damaged(`transaction ${txidAt(window)} is where ${txid} should be`);
      reader.reset(window.bytes, window.start + HEAD_BYTES, window.start + length - CHECKSUM_BYTES);
      let op: EditOp;
      try {
        op = decodeEditOp(window.uint8(0), txid, reader, layout);
      } catch (error) {
        throw error instanceof MalformedBytes ? damaged(`transaction ${txid}: ${error.message}`) : error;
      }
      window.skip(length);
      yield op;
    }
  } finally {
    await window.close();
  }
}

function headerProblem(layout: number, flags: number): string | undefined {
  if (layout > OLDEST_LAYOUT || layout < NEWEST_LAYOUT_VERSION) {
    return `its layout is ${layout}, and only ${OLDEST_LAYOUT} to ${NEWEST_LAYOUT_VERSION} are supported`;
  }
  return flags === 0 ? undefined : `its header has the unknown flags ${flags}`;
}

/** Buffers the op at the start of the window, and returns its length, or the reason why there is no valid op. */
async function frameLength(window: StreamReadBuffer): Promise<number | string> {
  if (!(await window.fill(HEAD_BYTES))) return 'the file ends';
  if (window.uint8(0) === PADDING) return 'the padding begins';
  // The length counts neither the opcode nor the checksum.
  const checked = 1 + window.int32(1);
  if (checked < HEAD_BYTES || checked > MAX_OP_BYTES) return `an op claims to have ${checked} bytes`;
  if (!(await window.fill(checked + CHECKSUM_BYTES))) return 'the file ends within an op';
  const sum = crc32(window.bytes.subarray(window.start, window.start + checked));
  return sum === window.int32(checked) >>> 0 ? checked + CHECKSUM_BYTES : 'the checksum of an op is wrong';
}

function txidAt(window: StreamReadBuffer): number {
  return window.int32(5) * 2 ** 32 + (window.int32(9) >>> 0);
}

/** Moves the window to the next whole op that may be transaction `txid` or one after it. False if there is none. */
async function hasOpFrom(window: StreamReadBuffer, txid: number): Promise<boolean> {
  const from = window.offset;
  for (; window.length >= HEAD_BYTES || (await window.fill(HEAD_BYTES)); window.skip(1)) {
    const ahead = txidAt(window) - txid;
    if (ahead >= 0 && ahead <= window.offset - from && typeof (await frameLength(window)) === 'number') return true;
  }
  return false;
}
