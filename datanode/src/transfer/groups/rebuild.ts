import type { StripeReader } from '@rfs/client/reading';
import type { ChecksumFormat } from '../../store/index.js';
import { formatFromProto } from '../peers.js';

/** What was decoded does not fit the internal blocks that it was decoded from. */
class InvalidDecodingError extends Error {
  override readonly name = 'InvalidDecodingError';
}

export interface RebuiltPart {
  /** The position in the internal blocks. A chunk begins there. */
  readonly offset: number;
  /**
   * For each of the wanted internal blocks, its bytes. They end where the internal block ends, and are valid until the
   * next part.
   */
  readonly cells: readonly Uint8Array[];
  /** The checksums that the other internal blocks have. */
  readonly format: ChecksumFormat;
  readonly readBytes: number;
}

/**
 * Decodes internal blocks that `reader` has no replica of, from start to end. Each part is verified before it is
 * returned: with its help, one of the sources is decoded again, and must be the same (HDFS-15759). Throws
 * TooFewInternalBlocksError and InvalidDecodingError.
 */
export async function* rebuild(reader: StripeReader, wanted: readonly number[]): AsyncGenerator<RebuiltPart, void> {
  const { dataUnits, cellSizeBytes } = reader.policy;
  for (const { from, to } of reader.parts(wanted)) {
    const stripe = await reader.read(wanted, from, to);
    const sources = [...stripe].filter(([index]) => !wanted.includes(index));
    const rebuilt = [...stripe].filter(([index]) => wanted.includes(index));
    for (let at = 0; at < rebuilt.length; at += dataUnits) {
      const others = [...rebuilt.slice(at, at + dataUnits), ...sources.slice(1)].slice(0, dataUnits);
      if (!reader.coder.agrees(new Map(others), new Map(sources.slice(0, 1)), to - from)) {
        throw new InvalidDecodingError(`units ${wanted.join(', ')} were decoded wrongly from byte ${from} on`);
      }
    }
    const format = reader.checksum && formatFromProto(reader.checksum);
    if (!format || cellSizeBytes % format.bytesPerChecksum !== 0) {
      throw new Error(`the checksums of the internal blocks do not fit cells of ${cellSizeBytes} bytes`);
    }
    const cells = wanted.map((index) => stripe.get(index)![0] ?? new Uint8Array(0));
    yield { offset: from, cells, format, readBytes: dataUnits * (to - from) };
  }
}
