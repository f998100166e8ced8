import assert from 'node:assert/strict';
import { test } from 'node:test';
import { status as GrpcStatus } from '@grpc/grpc-js';
import { tableFromArrays } from 'apache-arrow';
import { Message } from 'apache-arrow/fb/message';
import { RecordBatch } from 'apache-arrow/fb/record-batch';
import { ByteBuffer } from 'flatbuffers';
import { decodeBatches } from './decode.js';
import { encodeBatches } from './encode.js';
import type { ArrowMessage } from './messages.js';

test('a record batch with an impossible number of rows is invalid data, and no internal error', async () => {
  const table = tableFromArrays({ n: Int32Array.of(1, 2, 3) });
  const messages: ArrowMessage[] = [];
  for await (const message of encodeBatches(table.schema, table.batches)) messages.push(message);
  const [schema, batch] = messages as [ArrowMessage, ArrowMessage];
  const bytes = new ByteBuffer(batch.metadata);
  const { bb_pos: at } = Message.getRootAsMessage(bytes).header(new RecordBatch()) as RecordBatch;
  // The length is the first field of the table.
  bytes.writeInt64(at + bytes.__offset(at, 4), 2n ** 60n);
  await assert.rejects(decodeBatches(schema, ReadableStream.from([batch])).next(), {
    code: GrpcStatus.INVALID_ARGUMENT,
  });
});
