import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '@rfs/base/checksum';
import { md5OfStream } from '@rfs/client/checksums';
import { BlockChecksumTypeProto, BlockOpResponseProto, OpBlockChecksumProto } from '@rfs/protocol/messages';
import { DataConnection, Op } from '@rfs/protocol/transfer';
import { checksumsOf } from '../../store/index.js';
import {
  TEST_CLIENT_CHECKSUM_FORMAT,
  TestBlockWriter,
  testBlock,
  testClientContext,
  testData,
} from '../client.fixture.js';
import { TransferTestDatanode } from '../node.fixture.js';
import { blockToProto } from '../proto-conversions.js';

const client = testClientContext();
/** With chunks of 4 bytes, the checksums are read in pieces for 1 MiB of data. */
const LENGTHS = new Map([
  [512, [5000, 4096, 3000, 0]],
  [4, [2_500_001, 2 * 1024 * 1024, 1024 * 1024 + 3]],
]);

for (const [bytesPerChecksum, lengths] of LENGTHS) {
  test(`checksums are those of HDFS, with chunks of ${bytesPerChecksum} bytes: the MD5 of the CRCs, or the CRC of all data`, async (t) => {
    const node = await TransferTestDatanode.start();
    t.after(() => node.end());
    const format = { ...TEST_CLIENT_CHECKSUM_FORMAT, bytesPerChecksum };
    const data = testData(Math.max(...lengths));
    const writer = await TestBlockWriter.open(client, [node.info], testBlock(1), { bytesPerChecksum });
    writer.packet(0, data, { checksums: checksumsOf(format, data) });
    await writer.ack();
    await writer.finish(data.length);
    for (const length of lengths) {
      const request = async (blockChecksumType: BlockChecksumTypeProto) => {
        const connection = await DataConnection.connect(client, '127.0.0.1', node.port, 60_000);
        connection.sendOp(Op.BLOCK_CHECKSUM, OpBlockChecksumProto, {
          header: { block: blockToProto(testBlock(1, 1001, length)) },
          blockChecksumOptions: { blockChecksumType, stripeLength: 0 },
        });
        const reply = await connection.nextMessage(BlockOpResponseProto);
        return Buffer.from(reply.checksumResponse!.blockChecksum);
      };
      const part = data.subarray(0, length);
      assert.deepEqual(await request(BlockChecksumTypeProto.MD5CRC), await md5OfStream([checksumsOf(format, part)]));
      assert.equal((await request(BlockChecksumTypeProto.COMPOSITE_CRC)).readUInt32BE(), crc32c(part));
    }
  });
}
