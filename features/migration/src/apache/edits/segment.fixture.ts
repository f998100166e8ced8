import { readFileSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import type { EditOp } from './ops.js';

/** A file of Hadoop 3.4.1's own tests. */
export const hadoopSampleFile = (name: string): Buffer =>
  readFileSync(new URL(`../../../testdata/${name}`, import.meta.url));

/** An op as the file has it. */
export function encodeEditOpFrame(opcode: number, txid: number, body: Uint8Array = Buffer.alloc(0)): Buffer {
  const bytes = Buffer.alloc(17 + body.length, opcode);
  bytes.writeUInt32BE(12 + body.length, 1);
  bytes.writeBigInt64BE(BigInt(txid), 5);
  bytes.set(body, 13);
  bytes.writeUInt32BE(crc32(bytes.subarray(0, -4)), bytes.length - 4);
  return bytes;
}

export function encodeEditSegment(frames: readonly Uint8Array[], layout = -67): Buffer {
  const header = Buffer.alloc(8);
  header.writeInt32BE(layout);
  return Buffer.from([header, ...frames].flatMap((piece) => [...piece]));
}

/** The ops that come before the end or the error. */
export async function collectEditOps(ops: AsyncIterable<EditOp>): Promise<{ ops: EditOp[]; error: Error | undefined }> {
  const found: EditOp[] = [];
  try {
    for await (const op of ops) found.push(op);
    return { ops: found, error: undefined };
  } catch (error) {
    return { ops: found, error: error as Error };
  }
}
