import { ByteReader, type ByteWriter, type Codec, MalformedBytes } from '@rfs/base/bytes';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '../exceptions/index.js';
import { ClientNamenodeProtocolMethods } from '../messages/index.js';
import type { ClientMethod, ReplySink } from './contract.js';

/**
 * Stands in for a response of which the bytes are at hand: a cached listing, or the response of another namenode. The stages of a
 * call pass it on like a message. An endpoint then sends it with `encodeResponse`, or is behind a `decodingSink`.
 */
export class EncodedResponse {
  readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }
}

/**
 * Writes a message, or the bytes of an `EncodedResponse`.
 * @param isDelimited whether the length is written first, as a varint
 */
export function encodeResponse(
  writer: ByteWriter,
  codec: Codec<unknown>,
  response: unknown,
  isDelimited = false,
): void {
  if (response instanceof EncodedResponse) {
    // PERF: a length that is inserted afterwards would move a cached listing, and double the writer's memory.
    if (isDelimited) writer.varint32(response.bytes.length);
    writer.bytes(response.bytes);
  } else if (isDelimited) {
    const body = writer.beginDelimited();
    codec.encode(writer, response);
    writer.endDelimited(body);
  } else codec.encode(writer, response);
}

/** Returns a response as a message. Malformed bytes give an IOException. */
export function decodeResponse(method: ClientMethod, response: unknown): object | Failure {
  if (!(response instanceof EncodedResponse)) return response as object;
  const { bytes } = response;
  try {
    return ClientNamenodeProtocolMethods[method].response.decode(new ByteReader(bytes), bytes.length);
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    return failure('IOException', `Invalid response to ${method} from another namenode: ${error.message}`);
  }
}

/** Wraps a sink that needs the message itself. */
export function decodingSink<Response>(method: ClientMethod, sink: ReplySink<Response>): ReplySink<unknown> {
  return {
    reply: (response, stateId) => {
      const message = decodeResponse(method, response);
      if (isFailure(message)) sink.fail(message);
      else sink.reply(message as Response, stateId);
    },
    fail: (refusal, stateId) => sink.fail(refusal, stateId),
    holdWhileUnread: (resume) => sink.holdWhileUnread?.(resume) === true,
    isAbandoned: () => sink.isAbandoned?.() === true,
  };
}
