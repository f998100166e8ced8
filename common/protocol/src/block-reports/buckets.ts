/**
 * The hashes by which an rfs datanode and a namenode compare the replicas of a storage
 * (docs/contributing/block-manager.md#bucket-hashes). Everything here is part of the wire format.
 */

/** The number of buckets of a storage. */
export const REPORT_BUCKET_COUNT = 64;

/**
 * Each side hashes a replica that must be listed with its stamp from this table. No replica has these stamps, so the
 * bucket cannot match.
 */
export const FORCED_MISMATCH_STAMPS = { datanode: -1, namenode: -2 } as const;

const TWO_32 = 2 ** 32;
const HASH_BYTES = 8;

/** The bucket of a replica. Ranges of 2^`rangeBits` ids share a bucket, so that recent blocks fall into few buckets. */
export function reportBucketOf(id: number, rangeBits: number): number {
  return (id >>> rangeBits) & (REPORT_BUCKET_COUNT - 1);
}

/** A set of buckets, with one bit for each. */
export class ReportBucketSet {
  readonly bytes = new Uint8Array(REPORT_BUCKET_COUNT / 8);

  /** Returns undefined if `bytes` has the wrong length. */
  static decode(bytes: Uint8Array): ReportBucketSet | undefined {
    const set = new ReportBucketSet();
    if (bytes.length !== set.bytes.length) return undefined;
    set.bytes.set(bytes);
    return set;
  }

  get isEmpty(): boolean {
    return this.bytes.every((byte) => byte === 0);
  }

  has(bucket: number): boolean {
    return (this.bytes[bucket >>> 3]! & (1 << (bucket & 7))) !== 0;
  }

  add(bucket: number): void {
    this.bytes[bucket >>> 3]! |= 1 << (bucket & 7);
  }

  includes(other: ReportBucketSet): boolean {
    return other.bytes.every((byte, at) => (byte & ~this.bytes[at]!) === 0);
  }
}

/** For each bucket, two independent 32-bit sums of the hashes of its replicas. The order of changes does not matter. */
export class ReportBucketHashes {
  private readonly sums = new Int32Array(2 * REPORT_BUCKET_COUNT);

  /** Adds a replica to its bucket, or removes it if `sign` is -1. */
  add(bucket: number, id: number, stamp: number, lengthBytes: number, sign: 1 | -1 = 1): void {
    const { sums } = this;
    const idHigh = Math.floor(id / TWO_32);
    const stampHigh = Math.floor(stamp / TWO_32);
    const lengthHigh = Math.floor(lengthBytes / TWO_32);
    for (let lane = 0; lane < 2; lane++) {
      const seed = lane === 0 ? 0x9e3779b1 | 0 : 0x27d4eb2f;
      let hash = mix((seed + (id | 0) + Math.imul(idHigh, seed)) | 0);
      hash = mix((hash + (stamp | 0) + Math.imul(stampHigh, seed)) | 0);
      hash = mix((hash + (lengthBytes | 0) + Math.imul(lengthHigh, seed)) | 0);
      sums[2 * bucket + lane] = (sums[2 * bucket + lane]! + Math.imul(sign, hash)) | 0;
    }
  }

  /** The sums in big-endian order. */
  encode(): Uint8Array {
    const view = new DataView(new ArrayBuffer(REPORT_BUCKET_COUNT * HASH_BYTES));
    for (let at = 0; at < this.sums.length; at++) view.setInt32(4 * at, this.sums[at]!);
    return new Uint8Array(view.buffer);
  }

  /** Returns undefined if `bytes` has the wrong length. */
  static decode(bytes: Uint8Array): ReportBucketHashes | undefined {
    if (bytes.length !== REPORT_BUCKET_COUNT * HASH_BYTES) return undefined;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const hashes = new ReportBucketHashes();
    for (let at = 0; at < hashes.sums.length; at++) hashes.sums[at] = view.getInt32(4 * at);
    return hashes;
  }

  /** The buckets that have another hash in `other`. */
  differences(other: ReportBucketHashes): ReportBucketSet {
    const differing = new ReportBucketSet();
    for (let at = 0; at < this.sums.length; at++) if (this.sums[at] !== other.sums[at]) differing.add(at >>> 1);
    return differing;
  }
}

/** The finalizer of MurmurHash3. */
function mix(value: number): number {
  let hash = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
