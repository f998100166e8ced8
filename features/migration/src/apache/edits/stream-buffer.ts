/** The unread remainder of a byte stream. As many bytes as the reader requests are kept in one buffer. */
export class StreamReadBuffer {
  bytes: Buffer = Buffer.alloc(0);
  /** Where the unread part begins in `bytes`, and in the stream. */
  start = 0;
  offset = 0;
  private end = 0;
  private readonly pieces: AsyncIterator<Uint8Array>;

  constructor(pieces: AsyncIterable<Uint8Array>) {
    this.pieces = pieces[Symbol.asyncIterator]();
  }

  /** The unread bytes that are in the buffer. */
  get length(): number {
    return this.end - this.start;
  }

  /** Reads until the buffer has `length` unread bytes. False if the stream ends before. */
  async fill(length: number): Promise<boolean> {
    while (this.length < length) {
      const { done, value: piece } = await this.pieces.next();
      if (done) return false;
      if (this.end + piece.length > this.bytes.length) this.makeRoom(piece.length);
      this.bytes.set(piece, this.end);
      this.end += piece.length;
    }
    return true;
  }

  uint8(at: number): number {
    return this.bytes.readUInt8(this.start + at);
  }

  int32(at: number): number {
    return this.bytes.readInt32BE(this.start + at);
  }

  skip(length: number): void {
    this.start += length;
    this.offset += length;
  }

  async close(): Promise<void> {
    await this.pieces.return?.();
  }

  private makeRoom(more: number): void {
    const needed = this.length + more;
    const bytes = needed > this.bytes.length ? Buffer.alloc(2 * needed) : this.bytes;
    this.end = this.bytes.copy(bytes, 0, this.start, this.end);
    this.start = 0;
    this.bytes = bytes;
  }
}
