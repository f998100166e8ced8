import { Buffer } from 'node:buffer';
import { idFromHalves } from '../ids/index.js';
import { MAX_LONG, MAX_QUOTA } from './longs.js';

/**
 * Bytes from outside that do not follow their format. The connection that sent them is closed; a file with them is not
 * trusted.
 */
export class MalformedBytes extends Error {
  override readonly name = 'MalformedBytes';
}

/** The decoded form of a message would take more memory than its reader allows. */
export class HeapLimitExceeded extends MalformedBytes {}

const TWO_27 = 2 ** 27;
const TWO_28 = 2 ** 28;
const TWO_32 = 4294967296;

/**
 * Reads numbers, strings and protobuf values from a buffer, at an offset that moves forward. It can be reused: `reset`
 * gives it other bytes. Every read checks `end` and throws MalformedBytes when it would go past it.
 */
export class ByteReader {
  buffer: Buffer;
  offset: number;
  end: number;
  /** The memory that decoders may still use for objects. Two bytes of input can become an object of hundreds. */
  heapBytesLeft = Number.POSITIVE_INFINITY;
  /** A view of `buffer`, created on first use: most readers of small rows never need it. */
  private lazyView: DataView | null = null;
  private low = 0;
  private high = 0;

  constructor(bytes: Uint8Array, offset = 0, end = bytes.length) {
    this.buffer = asBuffer(bytes);
    this.offset = offset;
    this.end = end;
  }

  reset(bytes: Uint8Array, offset = 0, end = bytes.length): void {
    if (bytes !== this.buffer) {
      this.buffer = asBuffer(bytes);
      this.lazyView = null;
    }
    this.offset = offset;
    this.end = end;
  }

  /** Copies the bytes that are left and continues reading in the copy, which nobody else writes to. */
  copyRest(): void {
    const rest = Buffer.allocUnsafeSlow(this.end - this.offset);
    this.buffer.copy(rest, 0, this.offset, this.end);
    this.reset(rest);
  }

  /** Decoders call this with an estimate of the memory that they are about to use. Throws HeapLimitExceeded. */
  allocate(heapBytes: number): void {
    this.heapBytesLeft -= heapBytes;
    if (this.heapBytesLeft < 0) throw new HeapLimitExceeded('a message has too many items');
  }

  private get view(): DataView {
    this.lazyView ??= new DataView(this.buffer.buffer, this.buffer.byteOffset, this.buffer.byteLength);
    return this.lazyView;
  }

  /** PERF: unlike a DataView, this costs nothing to set up. Most values decoded from a store are one short row. */
  private word(at: number): number {
    const { buffer } = this;
    const low = ((buffer[at + 1] as number) << 16) | ((buffer[at + 2] as number) << 8) | (buffer[at + 3] as number);
    return (((buffer[at] as number) << 24) | low) >>> 0;
  }

  get remaining(): number {
    return this.end - this.offset;
  }

  uint8(): number {
    return this.buffer[this.advance(1)] as number;
  }

  uint16(): number {
    const at = this.advance(2);
    return ((this.buffer[at] as number) << 8) | (this.buffer[at + 1] as number);
  }

  int32(): number {
    return this.word(this.advance(4)) | 0;
  }

  uint32(): number {
    return this.word(this.advance(4));
  }

  /** Reads a big-endian 64-bit id in its in-memory form; UNREPRESENTABLE_ID if no number can represent it. */
  id64(): number {
    const at = this.advance(8);
    return idFromHalves(this.word(at), this.word(at + 4));
  }

  /** Reads a big-endian signed 64-bit number. It is exact below 2^53, and the nearest double above. */
  int64(): number {
    const at = this.advance(8);
    return (this.word(at) | 0) * TWO_32 + this.word(at + 4);
  }

  float64(): number {
    return this.view.getFloat64(this.advance(8));
  }

  /** The next `length` bytes as a view of the buffer, not a copy. */
  bytes(length: number): Uint8Array {
    const at = this.advance(length);
    return this.buffer.subarray(at, at + length);
  }

  /** A copy of the next `length` bytes, which stays valid when the buffer changes. */
  bytesCopy(length: number): Uint8Array {
    return new Uint8Array(this.bytes(length));
  }

  utf8(length: number): string {
    const at = this.advance(length);
    // PERF: `toString` ends in this call too; calling it directly is a quarter faster.
    return (this.buffer as Slices).utf8Slice(at, at + length);
  }

  skip(length: number): void {
    this.advance(length);
  }

  /** Skips this many varints without decoding them. */
  skipVarints(count: number): void {
    const { buffer, end } = this;
    let at = this.offset;
    for (let left = count; left > 0; at++) {
      if (at >= end) throw new MalformedBytes(`varint runs past byte ${end}`);
      if ((buffer[at] as number) < 0x80) left--;
    }
    this.offset = at;
  }

  /**
   * Reads a protobuf varint as an unsigned 32-bit number. Higher bits are dropped, as protobuf does for uint32, int32,
   * bool and enum.
   */
  varint32(): number {
    const buffer = this.buffer;
    const end = this.end;
    let at = this.offset;
    if (at < end) {
      const first = buffer[at] as number;
      if (first < 0x80) {
        this.offset = at + 1;
        return first;
      }
    }
    let value = 0;
    for (let shift = 0; shift < 70; shift += 7) {
      if (at >= end) throw new MalformedBytes(`varint runs past byte ${end}`);
      const byte = buffer[at++] as number;
      if (shift < 28) value |= (byte & 0x7f) << shift;
      else if (shift === 28) value |= (byte & 0x0f) << 28;
      if (byte < 0x80) {
        this.offset = at;
        return value >>> 0;
      }
    }
    throw new MalformedBytes(`varint at byte ${this.offset} is longer than ten bytes`);
  }

  /** Reads a uint64 as a number. It is exact below 2^53; `longs.ts` says how larger ones are rounded. */
  varint64(): number {
    const { buffer, offset: at } = this;
    // PERF: most values are ids and sizes of up to four bytes, or times in ms, which take six.
    if (at + 6 <= this.end) {
      const first = buffer[at] as number;
      if (first < 0x80) {
        this.offset = at + 1;
        return first;
      }
      const second = buffer[at + 1] as number;
      const twoBytes = (first & 0x7f) | ((second & 0x7f) << 7);
      if (second < 0x80) {
        this.offset = at + 2;
        return twoBytes;
      }
      const third = buffer[at + 2] as number;
      const threeBytes = twoBytes | ((third & 0x7f) << 14);
      if (third < 0x80) {
        this.offset = at + 3;
        return threeBytes;
      }
      const fourth = buffer[at + 3] as number;
      const low = threeBytes | ((fourth & 0x7f) << 21);
      if (fourth < 0x80) {
        this.offset = at + 4;
        return low;
      }
      const fifth = buffer[at + 4] as number;
      const sixth = buffer[at + 5] as number;
      if (fifth >= 0x80 && sixth < 0x80) {
        this.offset = at + 6;
        return ((fifth & 0x7f) | (sixth << 7)) * TWO_28 + low;
      }
    }
    this.halves();
    // PERF: a small number must stay an integer for V8. As a double it would change the shape of the objects that store
    // it.
    return this.high === 0 ? this.low : this.rounded(this.high * TWO_32 + this.low);
  }

  /** Reads an int64 as a number. It is exact between -2^53 and 2^53; `longs.ts` says how others are rounded. */
  varint64Signed(): number {
    this.halves();
    return this.rounded((this.high | 0) * TWO_32 + this.low);
  }

  /** Reads a uint64 or int64 that holds an id, in its in-memory form; UNREPRESENTABLE_ID if no number can represent it. */
  varintId(): number {
    this.halves();
    return idFromHalves(this.high, this.low);
  }

  /** Reads all bits of a uint64: for values that another program chose and expects back unchanged. */
  varintExact(): bigint {
    this.halves();
    return (BigInt(this.high) << 32n) | BigInt(this.low);
  }

  /** Reads a sint64 that holds an id (used in block reports). */
  zigzagId(): number {
    const { buffer, offset: at } = this;
    // PERF: HDFS numbers blocks from 2^30 on, so most ids are positive and take five bytes.
    if (at + 5 <= this.end && (buffer[at] as number) >= 0x80) {
      const low = (buffer[at] as number) & 0x7f;
      const second = buffer[at + 1] as number;
      const third = buffer[at + 2] as number;
      const fourth = buffer[at + 3] as number;
      const fifth = buffer[at + 4] as number;
      if ((low & 1) === 0 && (second & third & fourth) >= 0x80 && fifth < 0x80) {
        this.offset = at + 5;
        const rest = (low >>> 1) | ((second & 0x7f) << 6) | ((third & 0x7f) << 13) | ((fourth & 0x7f) << 20);
        return fifth * TWO_27 + rest;
      }
    }
    this.halves();
    const sign = -(this.low & 1);
    const low = ((this.low >>> 1) | (this.high << 31)) ^ sign;
    const high = (this.high >>> 1) ^ sign;
    return idFromHalves(high >>> 0, low >>> 0);
  }

  zigzag32(): number {
    const raw = this.varint32();
    return (raw >>> 1) ^ -(raw & 1);
  }

  zigzag64(): number {
    this.halves();
    const sign = -(this.low & 1);
    const low = (((this.low >>> 1) | (this.high << 31)) ^ sign) >>> 0;
    const high = (this.high >>> 1) ^ sign;
    return high * TWO_32 + low;
  }

  fixed32(): number {
    return this.view.getUint32(this.advance(4), true);
  }

  fixed64(): number {
    const at = this.advance(8);
    return this.view.getUint32(at + 4, true) * TWO_32 + this.view.getUint32(at, true);
  }

  fixed64Signed(): number {
    const at = this.advance(8);
    return this.view.getInt32(at + 4, true) * TWO_32 + this.view.getUint32(at, true);
  }

  double(): number {
    return this.view.getFloat64(this.advance(8), true);
  }

  /** Reads the length of a length-delimited protobuf field and returns the offset where the field ends. */
  delimitedEnd(): number {
    const length = this.varint32();
    const end = this.offset + length;
    if (end > this.end)
      throw new MalformedBytes(`field of ${length} bytes at ${this.offset} runs past byte ${this.end}`);
    return end;
  }

  /** Skips the value of an unknown protobuf field of the given wire type. */
  skipField(wireType: number): void {
    switch (wireType) {
      case 0:
        this.halves();
        return;
      case 1:
        this.advance(8);
        return;
      case 2:
        this.offset = this.delimitedEnd();
        return;
      case 5:
        this.advance(4);
        return;
      default:
        throw new MalformedBytes(`wire type ${wireType} at byte ${this.offset}`);
    }
  }

  /** The number for the value in `high` and `low`. Only Long.MAX_VALUE may become MAX_LONG. */
  private rounded(number: number): number {
    return number === MAX_LONG && this.high === 0x7fffffff && this.low !== 0xffffffff ? MAX_QUOTA : number;
  }

  private advance(length: number): number {
    const at = this.offset;
    if (!(length >= 0 && at + length <= this.end)) {
      throw new MalformedBytes(`${length} bytes needed at ${at}, but the data ends at ${this.end}`);
    }
    this.offset = at + length;
    return at;
  }

  /** Decodes a varint of up to 64 bits into `low` and `high`, both unsigned. */
  private halves(): void {
    const buffer = this.buffer;
    const end = this.end;
    let at = this.offset;
    let low = 0;
    let high = 0;
    for (let shift = 0; shift < 70; shift += 7) {
      if (at >= end) throw new MalformedBytes(`varint runs past byte ${end}`);
      const byte = buffer[at++] as number;
      const bits = byte & 0x7f;
      if (shift < 28) low |= bits << shift;
      else if (shift === 28) {
        low |= bits << 28;
        high = bits >>> 4;
      } else if (shift < 63) high |= bits << (shift - 32);
      else high |= (bits & 1) << 31;
      if (byte < 0x80) {
        this.offset = at;
        this.low = low >>> 0;
        this.high = high >>> 0;
        return;
      }
    }
    throw new MalformedBytes(`varint at byte ${this.offset} is longer than ten bytes`);
  }
}

/** A method that every Buffer of Node.js has, but that its types do not declare. */
interface Slices extends Buffer {
  utf8Slice(start: number, end: number): string;
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
