import { type RecordBatch, RecordBatchReader, type Schema } from 'apache-arrow';
import { DictionaryBatch } from 'apache-arrow/fb/dictionary-batch';
import { Message } from 'apache-arrow/fb/message';
import { MessageHeader } from 'apache-arrow/fb/message-header';
import { RecordBatch as BatchHeader } from 'apache-arrow/fb/record-batch';
import { ByteBuffer } from 'flatbuffers';
import { unsupportedRequestRefusal } from '../errors.js';
import { type ArrowMessage, encapsulateIpcMessage, malformedIpcRefusal } from './messages.js';

const ONLY_WHOLE = 'so only all columns and rows of single files can be read';

/** The schema in the metadata of a message. Throws UNIMPLEMENTED for types that Arrow's JavaScript library lacks. */
export function decodeSchema(metadata: Uint8Array): Schema {
  try {
    return RecordBatchReader.from(encapsulateIpcMessage(metadata)).open().schema;
  } catch (error) {
    throw unsupportedRequestRefusal(`The schema is not supported (${(error as Error).message}), ${ONLY_WHOLE}`);
  }
}

/** The record batches in the messages that follow `schema`. Throws UNIMPLEMENTED if they are compressed, and INVALID_ARGUMENT if they are damaged. */
export async function* decodeBatches(
  schema: ArrowMessage,
  messages: AsyncIterable<ArrowMessage>,
): AsyncGenerator<RecordBatch, void> {
  // Arrow's reader treats an error of its source as the end of the data, so the error is saved and rethrown.
  let problem: { readonly error: unknown } | undefined;
  async function* bytes(): AsyncGenerator<Uint8Array, void> {
    try {
      yield encapsulateIpcMessage(schema.metadata);
      for await (const { kind, metadata, body } of messages) {
        if (kind === 'schema') throw unsupportedRequestRefusal('The data has a second schema');
        if (isCompressed(metadata)) throw unsupportedRequestRefusal(`The record batches are compressed, ${ONLY_WHOLE}`);
        yield encapsulateIpcMessage(metadata);
        // Copies the body: Arrow's reader retains its input, and the buffer of a message may be reused.
        if (body.length > 0) yield new Uint8Array(body);
      }
    } catch (error) {
      problem = { error };
    }
  }
  try {
    yield* await RecordBatchReader.from(bytes());
  } catch (error) {
    problem ??= { error: malformedIpcRefusal((error as Error).message) };
  }
  if (problem !== undefined) throw problem.error;
}

/** Whether a record batch or the values of a dictionary are compressed. */
function isCompressed(metadata: Uint8Array): boolean {
  const message = Message.getRootAsMessage(new ByteBuffer(metadata));
  const batch =
    message.headerType() === MessageHeader.DictionaryBatch
      ? (message.header(new DictionaryBatch()) as DictionaryBatch).data()
      : (message.header(new BatchHeader()) as BatchHeader);
  return (batch?.compression() ?? null) !== null;
}
