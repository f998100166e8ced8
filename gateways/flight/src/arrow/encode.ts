import { type RecordBatch, RecordBatchStreamWriter, type Schema } from 'apache-arrow';
import { MemoryByteSource } from '../byte-source.js';
import { type ArrowMessage, readIpcMessages } from './messages.js';

/** Encodes record batches as Arrow messages. The first message is the schema. */
export function encodeBatches(schema: Schema, batches: readonly RecordBatch[]): AsyncGenerator<ArrowMessage, void> {
  const writer = new RecordBatchStreamWriter();
  writer.reset(undefined, schema);
  for (const batch of batches) writer.write(batch);
  writer.finish();
  return readIpcMessages(new MemoryByteSource(writer.toUint8Array(true)));
}
