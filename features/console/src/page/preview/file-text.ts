import { errorMessageOf, readFileBytes } from '../api/index.js';
import { compressionCodecOf, decompressChunks } from './decompress.js';

const START_BYTES = 256 * 1024;

/** The first bytes of a file, decompressed if its name says so. */
export interface FileStart {
  readonly bytes: Uint8Array;
  readonly isWhole: boolean;
  /** Why no more could be read. */
  readonly failure: string | undefined;
}

/** @throws Error if nothing can be read */
export async function readFileStart(path: string): Promise<FileStart> {
  const bytes = new Uint8Array(START_BYTES);
  const range = compressionCodecOf(path) === undefined ? { length: START_BYTES + 1 } : {};
  let length = 0;
  try {
    for await (const chunk of streamContent(path, await readFileBytes(path, range))) {
      bytes.set(chunk.subarray(0, START_BYTES - length), length);
      length += chunk.length;
      if (length > START_BYTES) return { bytes, isWhole: false, failure: undefined };
    }
  } catch (error) {
    if (length === 0) throw error;
    return { bytes: bytes.subarray(0, length), isWhole: false, failure: errorMessageOf(error) };
  }
  return { bytes: bytes.subarray(0, length), isWhole: true, failure: undefined };
}

/** The text of a file's start, without a character that was cut. */
export function decodeFileStart({ bytes, isWhole }: FileStart, encoding: string): string {
  return new TextDecoder(encoding).decode(bytes, { stream: !isWhole });
}

/**
 * The text of a file from its start, decompressed if its name says so. Only as much is fetched as is read.
 * @param fetched receives the number of bytes of the file that have arrived so far
 */
export async function* streamFileText(
  path: string,
  encoding: string,
  signal: AbortSignal,
  fetched: (bytes: number) => void,
): AsyncGenerator<string> {
  const decoder = new TextDecoder(encoding);
  for await (const bytes of streamContent(path, await readFileBytes(path, {}, signal), fetched))
    yield decoder.decode(bytes, { stream: true });
  yield decoder.decode();
}

async function* streamContent(
  path: string,
  response: Response,
  fetched?: (bytes: number) => void,
): AsyncGenerator<Uint8Array> {
  const reader = response.body?.getReader();
  if (reader === undefined) return;
  async function* chunks(from: ReadableStreamDefaultReader<Uint8Array>): AsyncGenerator<Uint8Array> {
    let total = 0;
    for (let next = await from.read(); !next.done; next = await from.read()) {
      total += next.value.length;
      fetched?.(total);
      yield next.value;
    }
  }
  const codec = compressionCodecOf(path);
  try {
    yield* codec === undefined ? chunks(reader) : decompressChunks(codec, chunks(reader));
  } finally {
    await reader.cancel();
  }
}
