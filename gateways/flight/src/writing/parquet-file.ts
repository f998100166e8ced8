import { Compression, type RecordBatch, Table, transformParquetStream, WriterPropertiesBuilder } from 'parquet-wasm';
import { toIpcStream } from '../arrow/index.js';
import { invalidRequestRefusal, unsupportedRequestRefusal } from '../errors.js';
import { WasmPanicGuard } from '../parquet/index.js';
import type { IncomingArrowMessage } from './incoming-messages.js';

/** Readers get a row group as a whole, so it should not be larger than a block. */
const GROUP_BYTES = 64 * 1024 * 1024;
const GROUP_ROWS = 1024 * 1024;
/** parquet-wasm computes offsets in 32 bits, so the footer of a larger file would point at the wrong data. */
const MAX_FILE_BYTES = 2 ** 32;

/** The pieces of a Parquet file with these messages, compressed with Snappy as Spark does. */
export async function* encodeParquetFile(
  messages: AsyncIterable<IncomingArrowMessage>,
  maxFileBytes = MAX_FILE_BYTES,
): AsyncGenerator<Uint8Array, void> {
  const properties = new WriterPropertiesBuilder()
    .setCompression(Compression.SNAPPY)
    .setMaxRowGroupSize(GROUP_ROWS)
    .setMaxRowGroupBytes(GROUP_BYTES)
    .build();
  const guard = new WasmPanicGuard('The record batches cannot be written as Parquet');
  const source = async function* (): AsyncGenerator<RecordBatch, void> {
    try {
      yield* batchesOf(messages);
    } catch (error) {
      await guard.fail(error);
    }
  };
  try {
    const stream = await guard.run(() => transformParquetStream(ReadableStream.from(source()) as never, properties));
    let fileBytes = 0;
    for await (const chunk of guard.iterate(stream as unknown as AsyncIterable<Uint8Array>)) {
      fileBytes += chunk.length;
      if (fileBytes > maxFileBytes)
        throw unsupportedRequestRefusal('A Parquet file is limited to 4 GiB. Write several files, or an Arrow file');
      yield chunk;
    }
  } finally {
    guard.close();
  }
}

async function* batchesOf(messages: AsyncIterable<IncomingArrowMessage>): AsyncGenerator<RecordBatch, void> {
  let schema: IncomingArrowMessage | undefined;
  let count = 0;
  const dictionaries = new Map<number, IncomingArrowMessage[]>();
  for await (const message of messages) {
    const { kind, dictionary } = message;
    if (kind === 'schema') schema = message;
    else if (dictionary !== undefined) {
      const before = dictionary.isDelta ? (dictionaries.get(dictionary.id) ?? []) : [];
      dictionaries.set(dictionary.id, [...before, message]);
    } else {
      count++;
      yield* decode([schema!, ...[...dictionaries.values()].flat(), message]);
    }
  }
  // The writer learns the columns from the first batch.
  if (count === 0) throw invalidRequestRefusal('A Parquet file needs at least one record batch, which may be empty');
}

/** Gives the messages to the Parquet writer, as a stream of their own. */
function decode(messages: readonly IncomingArrowMessage[]): RecordBatch[] {
  try {
    return Table.fromIPCStream(toIpcStream(messages)).recordBatches();
  } catch (error) {
    throw invalidRequestRefusal(`The record batch cannot be read: ${error}`);
  }
}
