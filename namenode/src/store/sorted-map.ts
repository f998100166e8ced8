const CHUNK_KEYS = 256;

/** A map whose keys are also kept in order, in chunks. */
export class SortedMap<V> {
  private readonly values = new Map<string, V>();
  /** The keys in sorted chunks. No chunk is empty. */
  private readonly chunks: string[][] = [];

  get(key: string): V | undefined {
    return this.values.get(key);
  }

  set(key: string, value: V): void {
    const { values, chunks } = this;
    const { size } = values;
    if (values.set(key, value).size === size) return;
    const at = this.chunkOf(key);
    const chunk = chunks[at];
    if (chunk === undefined) chunks.push([key]);
    else {
      chunk.splice(lowerBound(chunk, key), 0, key);
      if (chunk.length > CHUNK_KEYS) chunks.splice(at + 1, 0, chunk.splice(CHUNK_KEYS / 2));
    }
  }

  delete(key: string): void {
    if (!this.values.delete(key)) return;
    const at = this.chunkOf(key);
    const chunk = this.chunks[at] as string[];
    chunk.splice(lowerBound(chunk, key), 1);
    if (chunk.length === 0) this.chunks.splice(at, 1);
  }

  /** The first key above `key`, or `key` itself if it is there and `inclusive`. */
  after(key: string, inclusive: boolean): string | undefined {
    const at = this.chunkOf(key);
    const chunk = this.chunks[at];
    if (chunk === undefined) return undefined;
    const index = lowerBound(chunk, key);
    return chunk[!inclusive && chunk[index] === key ? index + 1 : index] ?? this.chunks[at + 1]?.[0];
  }

  /** The last key below `key`, or `key` itself if it is there and `inclusive`. */
  before(key: string, inclusive: boolean): string | undefined {
    const at = this.chunkOf(key);
    const chunk = this.chunks[at];
    if (chunk === undefined) return undefined;
    const index = lowerBound(chunk, key);
    if (inclusive && chunk[index] === key) return key;
    return index > 0 ? chunk[index - 1] : this.chunks[at - 1]?.at(-1);
  }

  /** The last chunk whose first key is not above `key`, or else the first chunk. */
  private chunkOf(key: string): number {
    const { chunks } = this;
    let low = 0;
    let high = chunks.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (((chunks[middle] as string[])[0] as string) <= key) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}

/** The index of the first of the sorted `keys` that is not below `key`. */
export function lowerBound(keys: readonly string[], key: string): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((keys[middle] as string) < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Bytes as Latin-1 text. Such strings are ordered like the bytes, and need far less memory than small buffers. */
export function bytesToLatin1(bytes: Uint8Array): string {
  const buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return buffer.toString('latin1', 0, buffer.length);
}

export function latin1ToBytes(text: string): Buffer {
  return Buffer.from(text, 'latin1');
}
