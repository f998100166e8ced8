import { status as GrpcStatus } from '@grpc/grpc-js';
import { ByteWriter } from '@rfs/base/bytes';
import { Message } from 'apache-arrow/fb/message';
import { MessageHeader } from 'apache-arrow/fb/message-header';
import { ByteBuffer } from 'flatbuffers';
import type { ByteSource } from '../byte-source.js';
import { FlightRefusal, invalidRequestRefusal } from '../errors.js';
import { encodeFlightData } from './flight-data.js';

/** Each message is preceded by this marker and by the length of its metadata, 4 bytes each. */
const CONTINUATION = 0xffffffff;
const PREFIX_BYTES = 8;
/** The size limit for the metadata of one message. No realistic schema exceeds it. */
const MAX_METADATA_BYTES = 64 * 1024 * 1024;
/** gRPC needs a whole message in memory. */
const MAX_BODY_BYTES = 256 * 1024 * 1024;

/** One message of Arrow's IPC format, ready to be sent as FlightData. */
export interface ArrowMessage {
  readonly kind: 'schema' | 'dictionary' | 'batch';
  readonly metadata: Uint8Array;
  /** The message body: a view of the last bytes of `data`. */
  readonly body: Uint8Array;
  /** The encoded FlightData. */
  readonly data: Buffer;
}

/**
 * Reads messages of Arrow's IPC stream format, up to the marker of its end. The bodies are not decoded.
 * @param reuse whether to reuse the buffer of a message for the next one. Allocating a buffer per message would take
 * as long as copying the data.
 */
export async function* readIpcMessages(source: ByteSource, reuse = false): AsyncGenerator<ArrowMessage, void> {
  const shared = new ByteWriter(0);
  const prefix = new Uint8Array(PREFIX_BYTES);
  const view = new DataView(prefix.buffer);
  for (;;) {
    const got = await source.fill(prefix);
    if (got === 0) return;
    if (got < PREFIX_BYTES || view.getUint32(0, true) !== CONTINUATION)
      throw malformedIpcRefusal('a message has no marker');
    const length = view.getUint32(4, true);
    if (length === 0) return;
    if (length > MAX_METADATA_BYTES) throw malformedIpcRefusal(`metadata of ${length} bytes`);
    const metadata = new Uint8Array(length);
    if ((await source.fill(metadata)) < length) throw malformedIpcRefusal('it ends within the metadata of a message');
    const { kind, bodyBytes } = parseMessageHeader(metadata);
    const { message, body } = encodeFlightData(reuse ? shared : new ByteWriter(0), metadata, bodyBytes);
    if ((await source.fill(body)) < bodyBytes) throw malformedIpcRefusal('it ends within a message');
    yield { kind, metadata, body, data: message };
  }
}

/** The kind of a message and the length of its body, from its metadata. Throws for what is not an Arrow message. */
export function parseMessageHeader(metadata: Uint8Array): {
  readonly kind: ArrowMessage['kind'];
  readonly bodyBytes: number;
} {
  let type: MessageHeader;
  let bodyBytes: number;
  try {
    const message = Message.getRootAsMessage(new ByteBuffer(metadata));
    type = message.headerType();
    bodyBytes = Number(message.bodyLength());
  } catch (error) {
    throw malformedIpcRefusal((error as Error).message);
  }
  if (bodyBytes < 0) throw malformedIpcRefusal(`a body of ${bodyBytes} bytes`);
  if (bodyBytes > MAX_BODY_BYTES) {
    const text = `A record batch has ${bodyBytes} bytes; at most ${MAX_BODY_BYTES} can be sent. Write smaller batches`;
    throw new FlightRefusal(GrpcStatus.RESOURCE_EXHAUSTED, text);
  }
  if (type === MessageHeader.Schema) return { kind: 'schema', bodyBytes };
  if (type === MessageHeader.DictionaryBatch) return { kind: 'dictionary', bodyBytes };
  if (type === MessageHeader.RecordBatch) return { kind: 'batch', bodyBytes };
  throw malformedIpcRefusal(`a message of type ${type}`);
}

/**
 * The message as it is in a stream or file: with its marker and length, and without a body. The length is a multiple of
 * 8.
 */
export function encapsulateIpcMessage(metadata: Uint8Array): Uint8Array {
  const length = Math.ceil(metadata.length / 8) * 8;
  const bytes = new Uint8Array(PREFIX_BYTES + length);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, CONTINUATION, true);
  view.setUint32(4, length, true);
  bytes.set(metadata, PREFIX_BYTES);
  return bytes;
}

/** The messages as one stream in Arrow's IPC format. */
export function toIpcStream(messages: readonly Pick<ArrowMessage, 'metadata' | 'body'>[]): Uint8Array {
  const pieces = messages.flatMap(({ metadata, body }) => [encapsulateIpcMessage(metadata), body]);
  const writer = new ByteWriter(pieces.reduce((sum, { length }) => sum + length, 0));
  for (const piece of pieces) writer.bytes(piece);
  return writer.written();
}

/** The refusal of data that breaks the IPC format. */
export function malformedIpcRefusal(what: string): FlightRefusal {
  return invalidRequestRefusal(`This is not valid Arrow data: ${what}`);
}
