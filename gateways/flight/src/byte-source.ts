/** A source of bytes that is read sequentially. */
export interface ByteSource {
  /** Fills `into`. Returns the number of bytes, which is less only at the end. */
  fill(into: Uint8Array): Promise<number>;
}

/** Reads bytes that are in memory. */
export class MemoryByteSource implements ByteSource {
  private readonly bytes: Uint8Array;
  private offset = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  async fill(into: Uint8Array): Promise<number> {
    const part = this.bytes.subarray(this.offset, this.offset + into.length);
    into.set(part);
    this.offset += part.length;
    return part.length;
  }
}

/** Reads the pieces of a stream, such as that of a file. */
export class StreamByteSource implements ByteSource {
  private readonly pieces: AsyncIterator<Uint8Array>;
  private piece: Uint8Array = new Uint8Array(0);

  constructor(pieces: AsyncIterable<Uint8Array>) {
    this.pieces = pieces[Symbol.asyncIterator]();
  }

  async fill(into: Uint8Array): Promise<number> {
    let filled = 0;
    while (filled < into.length) {
      if (this.piece.length === 0) {
        const next = await this.pieces.next();
        if (next.done) break;
        this.piece = next.value;
      }
      const part = this.piece.subarray(0, into.length - filled);
      into.set(part, filled);
      filled += part.length;
      this.piece = this.piece.subarray(part.length);
    }
    return filled;
  }

  /** Closes the stream. Must be called even if the stream was not read to its end. */
  async close(): Promise<void> {
    await this.pieces.return?.();
  }
}
