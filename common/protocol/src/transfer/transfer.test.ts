import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteReader, ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import { seededRandom } from '@rfs/base/system';
import * as fc from 'fast-check';
import {
  BlockOpResponseProto,
  decodePacketHeaderProto,
  encodePacketHeaderProto,
  OpReadBlockProto,
  PipelineAckProto,
  Status,
} from '../messages/index.js';
import {
  ackFlagsOf,
  encodePacketBuffers,
  HEARTBEAT_SEQNO,
  MAX_PACKET_HEAD_BYTES,
  makeAck,
  Op,
  type Packet,
  ReceiveBuffer,
  ReceiveSegmentPool,
  statusOfAckFlag,
  writeDataTransferOp,
  writeDelimitedMessage,
  writePacketHead,
} from './index.js';

const READ: OpReadBlockProto = {
  header: {
    baseHeader: { block: { poolId: 'BP-1', blockId: 1073741825, generationStamp: 1001 } },
    clientName: 'DFSClient_1',
  },
  offset: 0,
  len: 1000,
};

function joined(pieces: readonly Uint8Array[]): Buffer {
  const writer = new ByteWriter();
  for (const piece of pieces) writer.bytes(piece);
  return writer.copy();
}

interface Sent {
  readonly seqno: number;
  readonly offset: number;
  readonly checksums: Uint8Array;
  readonly data: Uint8Array;
  readonly last: boolean;
  readonly sync: boolean;
}

const sent: fc.Arbitrary<Sent> = fc.record({
  seqno: fc.oneof(fc.constant(HEARTBEAT_SEQNO), fc.nat(1e9)),
  offset: fc.nat(2 ** 31 - 1).map((n) => n * 1024),
  checksums: fc.uint8Array({ maxLength: 64 }),
  data: fc.uint8Array({ maxLength: 3000 }),
  last: fc.boolean(),
  sync: fc.boolean(),
});

function pieces({ seqno, offset, checksums, data, last, sync }: Sent): Uint8Array[] {
  return encodePacketBuffers(seqno, offset, checksums, data, last, sync);
}

function assertPacket(packet: Packet, expected: Sent): void {
  assert.equal(packet.seqno, expected.seqno);
  assert.equal(packet.offset, expected.offset);
  assert.equal(packet.dataLength, expected.data.length);
  assert.deepEqual(new Uint8Array(packet.data), expected.data);
  assert.deepEqual(new Uint8Array(packet.checksums), expected.checksums);
  assert.equal(packet.last, expected.last);
  assert.equal(packet.sync, expected.sync);
}

test('a packet begins as in Hadoop: lengths, then PacketHeaderProto as from the generated codec', async () => {
  await fc.assert(
    fc.property(sent, (packet) => {
      const head = Buffer.alloc(MAX_PACKET_HEAD_BYTES + 3);
      const { seqno, offset, checksums, data, last, sync } = packet;
      const end = writePacketHead(head, 3, seqno, offset, checksums.length, data.length, last, sync);
      assert.equal(head.readUInt32BE(3), 4 + checksums.length + data.length);
      assert.equal(head.readUInt16BE(7), end - 9);
      const writer = new ByteWriter();
      const fields = { offsetInBlock: offset, seqno, lastPacketInBlock: last, dataLen: data.length };
      encodePacketHeaderProto(writer, sync ? { ...fields, syncBlock: true } : fields);
      assert.deepEqual(head.subarray(9, end), writer.copy());
      assert.deepEqual(decodePacketHeaderProto(new ByteReader(head, 9, end), end), { ...fields, syncBlock: sync });
    }),
  );
});

test('ops, messages and packets are read as they were written, however the stream is split', async () => {
  await fc.assert(
    fc.property(fc.array(sent, { maxLength: 6 }), fc.nat(), (packets, seed) => {
      const writer = new ByteWriter();
      writeDataTransferOp(writer, Op.READ_BLOCK, OpReadBlockProto, READ);
      for (const packet of packets) for (const piece of pieces(packet)) writer.bytes(piece);
      writeDelimitedMessage(writer, PipelineAckProto, makeAck(7, [Status.SUCCESS, Status.ERROR]));
      const stream = writer.copy();
      const random = seededRandom(seed);
      const reader = new ReceiveBuffer(new ReceiveSegmentPool());
      let at = 0;
      const next = <T>(request: () => T | null): T => {
        for (;;) {
          const got = request();
          if (got !== null) return got;
          assert.ok(at < stream.length, 'the stream ends too early');
          const room = reader.room().subarray(0, 1 + random.below(random.below(2) === 0 ? 10 : 4000));
          const count = stream.copy(room, 0, at);
          reader.filled(count);
          at += count;
        }
      };
      assert.equal(
        next(() => reader.nextOp()),
        Op.READ_BLOCK,
      );
      assert.equal(next(() => reader.nextMessage(OpReadBlockProto)).header.clientName, 'DFSClient_1');
      for (const packet of packets) {
        const got = next(() => reader.nextPacket());
        assertPacket(got, packet);
        got.release();
      }
      const ack = next(() => reader.nextMessage(PipelineAckProto));
      assert.deepEqual(ack.reply, [Status.SUCCESS, Status.ERROR]);
      assert.equal(reader.buffered, stream.length - at);
    }),
    { seed: 3 },
  );
});

test('data that was not asked for yet waits for the next call', () => {
  const writer = new ByteWriter();
  writeDelimitedMessage(writer, BlockOpResponseProto, { status: Status.SUCCESS });
  const one = writer.copy();
  const reader = new ReceiveBuffer(new ReceiveSegmentPool());
  reader.append(one);
  reader.append(one);
  assert.equal(reader.buffered, 2 * one.length);
  assert.equal(reader.nextMessage(BlockOpResponseProto)?.status, Status.SUCCESS);
  assert.equal(reader.nextMessage(BlockOpResponseProto)?.status, Status.SUCCESS);
  assert.equal(reader.nextMessage(BlockOpResponseProto), null);
});

test('packets keep their bytes while others arrive', () => {
  const reader = new ReceiveBuffer(new ReceiveSegmentPool());
  const held: [Packet, Sent][] = [];
  for (let seqno = 0; seqno < 20; seqno++) {
    const packet = {
      seqno,
      offset: 0,
      checksums: Buffer.alloc(4, seqno),
      data: Buffer.alloc(70_000 * (seqno % 2) + 9, seqno),
      last: false,
      sync: false,
    };
    const bytes = joined(pieces(packet));
    reader.append(bytes.subarray(0, 20));
    assert.equal(reader.nextPacket(), null);
    reader.append(bytes.subarray(20));
    held.push([
      reader.nextPacket() as Packet,
      { ...packet, checksums: new Uint8Array(packet.checksums), data: new Uint8Array(packet.data) },
    ]);
  }
  for (const [packet, expected] of held) assertPacket(packet, expected);
});

test('bytes that break the rules are malformed', () => {
  const read = (bytes: number[], request: (reader: ReceiveBuffer) => unknown): void => {
    const reader = new ReceiveBuffer(new ReceiveSegmentPool());
    reader.append(Buffer.from(bytes));
    assert.throws(() => request(reader), MalformedBytes);
  };
  read([0, 27, 80], (reader) => reader.nextOp());
  read([0xff, 0xff, 0xff, 0xff, 0xff, 0x01], (reader) => reader.nextMessage(BlockOpResponseProto));
  read([0x80, 0x80, 0x80, 0x01], (reader) => reader.nextMessage(BlockOpResponseProto));
  read([1, 0xff], (reader) => reader.nextMessage(BlockOpResponseProto));
  read([0, 0, 0, 3, 0, 25], (reader) => reader.nextPacket());
  read([0x7f, 0, 0, 0, 0, 25], (reader) => reader.nextPacket());
  read([0, 0, 0, 4, 0xff, 0xff], (reader) => reader.nextPacket());
  const tooMuch = joined(encodePacketBuffers(1, 0, Buffer.alloc(0), Buffer.alloc(10)));
  tooMuch.writeUInt32BE(4 + 9, 0);
  read([...tooMuch], (reader) => reader.nextPacket());
});

test('a damaged stream is either read or malformed, and causes no other error', () => {
  const random = seededRandom(99);
  for (let round = 0; round < 300; round++) {
    const bytes = joined([
      ...encodePacketBuffers(1, 0, random.bytes(8), random.bytes(1024)),
      ...encodePacketBuffers(2, 1024, random.bytes(0), random.bytes(0), true),
    ]);
    bytes[random.below(40)] = random.below(256);
    const reader = new ReceiveBuffer(new ReceiveSegmentPool());
    reader.append(bytes);
    try {
      while (reader.nextPacket() !== null);
    } catch (error) {
      assert.ok(error instanceof MalformedBytes, String(error));
    }
  }
});

test('an ack has the status of each datanode', () => {
  const congested = 3 << 5;
  const flags = [Status.SUCCESS, Status.ERROR_CHECKSUM | congested];
  const ack = makeAck(5, flags);
  assert.deepEqual(ack.reply, [Status.SUCCESS, Status.ERROR_CHECKSUM]);
  assert.deepEqual(ackFlagsOf(ack), flags);
  assert.deepEqual(ackFlagsOf({ seqno: 5, reply: [Status.ERROR], flag: [] }), [Status.ERROR]);
  assert.equal(statusOfAckFlag(flags[1] as number), Status.ERROR_CHECKSUM);
});
