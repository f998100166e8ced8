import { Gunzip, Unzlib } from 'fflate';
import { Decompress as Unzstd } from 'fzstd';

type Decoder = new (take: (bytes: Uint8Array) => void) => { push(bytes: Uint8Array, isLast: boolean): void };

/** By the endings that Hadoop's codecs give. The browser's own decoder stops after the first member of a gzip file. */
const DECODERS: Readonly<Record<string, Decoder>> = { '.gz': Gunzip, '.deflate': Unzlib, '.zst': Unzstd };
/** Little input at a time, because it may grow by a factor of thousands. */
const STEP_BYTES = 4096;

/** The ending of a name that says how the file is compressed; undefined if it is not, or with another codec. */
export function codecOf(name: string): string | undefined {
  return Object.keys(DECODERS).find((ending) => name.endsWith(ending));
}

/** The bytes of a compressed file, as far as they are read. Throws if it is damaged or cut off. */
export async function* decompressed(codec: string, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const output: Uint8Array[] = [];
  const decoder = new (DECODERS[codec] as Decoder)((bytes) => output.push(bytes));
  const decode = (bytes: Uint8Array, isLast: boolean): Uint8Array[] => {
    try {
      decoder.push(bytes, isLast);
    } catch (error) {
      throw new Error(`This is no valid ${codec} file: ${(error as Error).message}.`);
    }
    return output.splice(0);
  };
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += STEP_BYTES) yield* decode(chunk.subarray(at, at + STEP_BYTES), false);
  }
  yield* decode(new Uint8Array(), true);
}
