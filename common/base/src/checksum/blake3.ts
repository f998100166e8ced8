import { fastSubarray } from './chunks.js';
import { createNativeBlake3 } from './native.js';

/** Length of a digest in bytes. */
export const BLAKE3_BYTES = 32;

/**
 * PERF: BLAKE3 works on many chunks at the same time only within a whole subtree of its tree. Hadoop's packets have 63 KiB,
 * so each of them would fall into several small subtrees. Collecting this much first takes a fifth less time.
 */
const SUBTREE_BYTES = 64 * 1024;

/** Computes a BLAKE3 digest of data that comes in pieces. */
export class Blake3 {
  private readonly hasher = createNativeBlake3();
  private hashedBytes = 0;
  /** Collects the next subtree. Short data does not need it. */
  private collected: Buffer | null = null;
  private collectedBytes = 0;

  /** Adds bytes to the digest. The caller may change them afterwards. */
  update(bytes: Uint8Array): this {
    for (let at = 0; at < bytes.length;) {
      const missing = SUBTREE_BYTES - ((this.hashedBytes + this.collectedBytes) % SUBTREE_BYTES);
      const chunk = fastSubarray(bytes, at, Math.min(missing, bytes.length - at));
      at += chunk.length;
      if (chunk.length === SUBTREE_BYTES || this.hashedBytes < SUBTREE_BYTES) this.hash(chunk);
      else {
        this.collected ??= Buffer.allocUnsafeSlow(SUBTREE_BYTES);
        this.collected.set(chunk, this.collectedBytes);
        this.collectedBytes += chunk.length;
        if (chunk.length === missing) this.hashCollected();
      }
    }
    return this;
  }

  /** The digest of everything added so far, in its own memory. More bytes may follow. */
  digest(): Uint8Array {
    this.hashCollected();
    return new Uint8Array(this.hasher.digestBuffer());
  }

  private hashCollected(): void {
    if (this.collectedBytes > 0) this.hash(fastSubarray(this.collected!, 0, this.collectedBytes));
    this.collectedBytes = 0;
  }

  private hash(bytes: Uint8Array): void {
    this.hasher.update(bytes);
    this.hashedBytes += bytes.length;
  }
}

/** The BLAKE3 digest of `bytes`. */
export function blake3(bytes: Uint8Array): Uint8Array {
  return new Blake3().update(bytes).digest();
}
