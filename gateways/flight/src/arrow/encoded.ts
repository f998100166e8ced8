import { type RecordBatch, RecordBatchStreamWriter, type Schema } from 'apache-arrow';
import { MemorySource } from '../bytes.js';
import { type ArrowMessage, readMessages } from './messages.js';

/** Encodes record batches as Arrow messages. The first message is the schema. */
export function encoded(schema: Schema, batches: readonly RecordBatch[]): AsyncGenerator<ArrowMessage, void> {
  const writer = new RecordBatchStreamWriter();
  writer.reset(undefined, schema);
  for (const batch of batches) writer.write(batch);
  writer.finish();
  return readMessages(new MemorySource(writer.toUint8Array(true)));
}
