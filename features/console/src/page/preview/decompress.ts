import { Decompress as Unzstd } from 'fzstd';
import { InflateMembers } from './inflate-members.js';

type Decoder = new (
  take: (bytes: Uint8Array) => void,
) => {
  push(bytes: Uint8Array, isLast: boolean): void;
};

/**
 * Decoders by the file extensions of Hadoop's codecs. The browser's own decoder stops after the first member of a gzip
 * file.
 */
const DECODERS: Readonly<Record<string, Decoder>> = {
  '.gz': InflateMembers,
  '.deflate': InflateMembers,
  '.zst': Unzstd,
};
/** The input size of one decoding step. It is small because the output can be thousands of times larger. */
const STEP_BYTES = 1024;
/**
 * The output limit of one step, against decompression bombs. No legitimate 1 KiB of input expands to more, even if the
 * data is all zeros.
 */
const MAX_STEP_OUTPUT_BYTES = 40 * 1024 ** 2;
/** What RFC 8878 asks decoders to support. fzstd moves the whole window for each block, however short that is. */
const MAX_WINDOW_BYTES = 8 * 1024 ** 2;
/** The time slice after which decoding yields, so that the page can handle input and render. */
const SLICE_MS = 50;

class TooLarge extends Error {}

/** The window of the current Zstandard frame, in bytes. fzstd has no setting that limits it. */
function windowOf(decoder: object): number {
  return decoder instanceof Unzstd ? ((decoder as unknown as { s?: { e?: number } }).s?.e ?? 0) : 0;
}

/** The file extension that identifies the compression codec; undefined if there is none or it is not supported. */
export function compressionCodecOf(name: string): string | undefined {
  return Object.keys(DECODERS).find((ending) => name.endsWith(ending));
}

/** The bytes of a compressed file, as far as they are read. Throws if it is damaged or cut off. */
export async function* decompressChunks(codec: string, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const output: Uint8Array[] = [];
  let outputBytes = 0;
  const decoder = new (DECODERS[codec] as Decoder)((bytes) => {
    outputBytes += bytes.length;
    if (outputBytes > MAX_STEP_OUTPUT_BYTES || windowOf(decoder) > MAX_WINDOW_BYTES) throw new TooLarge();
    output.push(bytes);
  });
  function* decode(bytes: Uint8Array, isLast: boolean): Generator<Uint8Array> {
    outputBytes = 0;
    try {
      decoder.push(bytes, isLast);
    } catch (error) {
      if (error instanceof TooLarge) throw new Error('This file needs too much memory for a browser. Download it.');
      yield* output.splice(0);
      throw new Error(`This is not a valid ${codec} file: ${(error as Error).message}.`);
    }
    yield* output.splice(0);
  }
  let pausedMs = performance.now();
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += STEP_BYTES) {
      yield* decode(chunk.subarray(at, at + STEP_BYTES), false);
      if (performance.now() - pausedMs < SLICE_MS) continue;
      await new Promise((resolve) => setTimeout(resolve));
      pausedMs = performance.now();
    }
  }
  yield* decode(new Uint8Array(), true);
}
