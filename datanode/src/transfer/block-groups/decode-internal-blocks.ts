import type { StripeReader } from '@rfs/client/reading';
import type { ChecksumFormat } from '../../store/index.js';
import { checksumFormatFromProto } from '../proto-conversions.js';

/** The decoded data is inconsistent with its source internal blocks. */
class InvalidDecodingError extends Error {
  override readonly name = 'InvalidDecodingError';
}

export interface DecodedBlockRange {
  /** The offset in the internal blocks, at a chunk boundary. */
  readonly offset: number;
  /** The bytes of each wanted internal block, cut at the end of that block. Valid until the next range is decoded. */
  readonly cells: readonly Uint8Array[];
  /** The checksum format of the source internal blocks. */
  readonly format: ChecksumFormat;
  readonly readBytes: number;
}

/**
 * Decodes internal blocks that `reader` has no replica of, from start to end. Each range is validated before it is
 * returned, by using it to decode one of the sources again and comparing the result (HDFS-15759). Throws
 * TooFewInternalBlocksError and InvalidDecodingError.
 */
export async function* decodeMissingInternalBlocks(
  reader: StripeReader,
  wanted: readonly number[],
): AsyncGenerator<DecodedBlockRange, void> {
  const { dataUnits, cellSizeBytes } = reader.policy;
  for (const { from, to } of reader.ranges(wanted)) {
    const stripe = await reader.read(wanted, from, to);
    const sources = [...stripe].filter(([index]) => !wanted.includes(index));
    const rebuilt = [...stripe].filter(([index]) => wanted.includes(index));
    for (let at = 0; at < rebuilt.length; at += dataUnits) {
      const others = [...rebuilt.slice(at, at + dataUnits), ...sources.slice(1)].slice(0, dataUnits);
      if (!reader.coder.agrees(new Map(others), new Map(sources.slice(0, 1)), to - from)) {
        throw new InvalidDecodingError(
          `internal blocks ${wanted.join(', ')} were decoded incorrectly from byte ${from} on`,
        );
      }
    }
    const format = reader.checksum && checksumFormatFromProto(reader.checksum);
    if (!format || cellSizeBytes % format.bytesPerChecksum !== 0) {
      throw new Error(`the checksums of the internal blocks do not fit cells of ${cellSizeBytes} bytes`);
    }
    const cells = wanted.map((index) => stripe.get(index)![0] ?? new Uint8Array(0));
    yield { offset: from, cells, format, readBytes: dataUnits * (to - from) };
  }
}
