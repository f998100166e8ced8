import { readFileBytes } from '../api/index.js';
import { compressionCodecOf, decompressChunks } from './decompress.js';

/**
 * The text of a file from its start, decompressed if its name says so. Only as much is fetched as is read.
 * @param fetched receives the number of bytes of the file that have arrived so far
 */
export async function* streamFileText(
  path: string,
  signal?: AbortSignal,
  fetched?: (bytes: number) => void,
): AsyncGenerator<string> {
  const reader = (await readFileBytes(path, {}, signal)).body?.getReader();
  if (reader === undefined) return;
  async function* chunks(from: ReadableStreamDefaultReader<Uint8Array>) {
    let total = 0;
    for (let next = await from.read(); !next.done; next = await from.read()) {
      total += next.value.length;
      fetched?.(total);
      yield next.value;
    }
  }
  const codec = compressionCodecOf(path);
  const decoder = new TextDecoder();
  try {
    for await (const bytes of codec === undefined ? chunks(reader) : decompressChunks(codec, chunks(reader))) {
      yield decoder.decode(bytes, { stream: true });
    }
  } finally {
    await reader.cancel();
  }
}

/** The beginning of {@link streamFileText}, and whether that is all. */
export async function readFileTextPrefix(
  path: string,
  characters: number,
): Promise<{ text: string; isWhole: boolean }> {
  let text = '';
  for await (const chunk of streamFileText(path)) {
    text += chunk;
    if (text.length > characters) return { text: text.slice(0, characters), isWhole: false };
  }
  return { text, isWhole: true };
}
