/** Before each gRPC message are a byte that says whether it is compressed, and its length in 4 bytes. */
const PREFIX_BYTES = 5;

/**
 * Reads the prefixes of the gRPC messages in a stream, and skips their bodies. `@grpc/grpc-js` ignores an incomplete last
 * message, so a worker would publish an upload that lacks it.
 */
export class MessagePrefixScanner {
  /** Whether a message so far was marked as compressed. */
  hasCompressedMessage = false;
  /** The announced lengths of the first message, and of the longest one so far. */
  firstBytes: number | undefined;
  longestBytes = 0;
  private readonly prefix = Buffer.alloc(PREFIX_BYTES);
  private prefixBytes = 0;
  private missingBodyBytes = 0;

  get isWithinMessage(): boolean {
    return this.prefixBytes > 0 || this.missingBodyBytes > 0;
  }

  /** Takes the next bytes of the stream. */
  advance(chunk: Uint8Array): void {
    let at = this.missingBodyBytes;
    while (at < chunk.length) {
      this.prefix[this.prefixBytes] = chunk[at++]!;
      this.prefixBytes = (this.prefixBytes + 1) % PREFIX_BYTES;
      this.hasCompressedMessage ||= this.prefix[0] !== 0;
      if (this.prefixBytes > 0) continue;
      const length = this.prefix.readUInt32BE(1);
      this.firstBytes ??= length;
      this.longestBytes = Math.max(this.longestBytes, length);
      at += length;
    }
    this.missingBodyBytes = at - chunk.length;
  }
}
