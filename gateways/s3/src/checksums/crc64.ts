/** CRC-64/NVME, reflected (NVM Command Set Specification, "64b CRC"). */
export const CRC64_POLYNOMIAL = 0x9a6c9329ac4bc9b5n;

/** Eight tables for slicing-by-8. Each entry is its low and then its high 32 bits. */
const TABLES = makeTables();

function makeTables(): Int32Array {
  const tables = new Int32Array(8 * 512);
  for (let byte = 0; byte < 256; byte++) {
    let crc = BigInt(byte);
    for (let table = 0; table < 8; table++) {
      for (let bit = 0; bit < 8; bit++) crc = crc & 1n ? (crc >> 1n) ^ CRC64_POLYNOMIAL : crc >> 1n;
      tables[table * 512 + byte * 2] = Number(crc & 0xffffffffn);
      tables[table * 512 + byte * 2 + 1] = Number(crc >> 32n);
    }
  }
  return tables;
}

/** The default checksum of the AWS CLI. Node.js does not have it, and AWS's package reads a byte at a time. */
export class Crc64 {
  private low = -1;
  private high = -1;

  update(bytes: Uint8Array): void {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    let { low, high } = this;
    let at = 0;
    for (; at + 8 <= bytes.length; at += 8) {
      const first = low ^ view.getInt32(at, true);
      const second = high ^ view.getInt32(at + 4, true);
      low = 0;
      high = 0;
      for (let byte = 0; byte < 4; byte++) {
        const a = (7 - byte) * 512 + ((first >>> (byte * 8)) & 255) * 2;
        const b = (3 - byte) * 512 + ((second >>> (byte * 8)) & 255) * 2;
        low ^= TABLES[a]! ^ TABLES[b]!;
        high ^= TABLES[a + 1]! ^ TABLES[b + 1]!;
      }
    }
    for (; at < bytes.length; at++) {
      const index = ((low ^ bytes[at]!) & 255) * 2;
      low = ((low >>> 8) | (high << 24)) ^ TABLES[index]!;
      high = (high >>> 8) ^ TABLES[index + 1]!;
    }
    this.low = low;
    this.high = high;
  }

  /** 8 bytes, big-endian. */
  digest(): Buffer {
    const digest = Buffer.alloc(8);
    digest.writeInt32BE(~this.high, 0);
    digest.writeInt32BE(~this.low, 4);
    return digest;
  }
}
