import { DictionaryBatch } from 'apache-arrow/fb/dictionary-batch';
import { Message } from 'apache-arrow/fb/message';
import { ByteBuffer } from 'flatbuffers';
import { type ArrowMessage, parseMessageHeader } from '../arrow/index.js';
import { invalidRequestRefusal } from '../errors.js';
import type { FlightData } from '../generated/flight.js';

/** One Arrow message that a client has sent. */
export interface IncomingArrowMessage {
  readonly kind: ArrowMessage['kind'];
  readonly metadata: Uint8Array;
  readonly body: Uint8Array;
  /** For a dictionary batch: the dictionary's id, and whether the values are a delta to the earlier ones. */
  readonly dictionary: { readonly id: number; readonly isDelta: boolean } | undefined;
}

/** Checks the messages of a client: the schema comes first, and only once. */
export async function* readIncomingMessages(
  first: FlightData,
  rest: AsyncIterable<FlightData>,
): AsyncGenerator<IncomingArrowMessage, void> {
  const schema = messageOf(first);
  if (schema?.kind !== 'schema') throw invalidRequestRefusal('The first message must be the schema');
  yield schema;
  for await (const data of rest) {
    const message = messageOf(data);
    // A message may have only application metadata, which files do not keep.
    if (message === undefined) continue;
    if (message.kind === 'schema') throw invalidRequestRefusal('The schema must not change');
    yield message;
  }
}

function messageOf({
  data_header: header,
  data_body: body = new Uint8Array(0),
}: FlightData): IncomingArrowMessage | undefined {
  if (header === undefined || header.length === 0) return undefined;
  // A flatbuffer must begin at a multiple of 8 bytes.
  const metadata = Uint8Array.from(header);
  const { kind, bodyBytes } = parseMessageHeader(metadata);
  if (bodyBytes !== body.length)
    throw invalidRequestRefusal(`A message has ${body.length} bytes instead of ${bodyBytes}`);
  return { kind, metadata, body, dictionary: kind === 'dictionary' ? dictionaryOf(metadata) : undefined };
}

function dictionaryOf(metadata: Uint8Array): IncomingArrowMessage['dictionary'] {
  const batch = Message.getRootAsMessage(new ByteBuffer(metadata)).header(new DictionaryBatch()) as DictionaryBatch;
  return { id: Number(batch.id()), isDelta: batch.isDelta() };
}
