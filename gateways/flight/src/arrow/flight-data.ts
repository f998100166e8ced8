import type { ByteWriter } from '@rfs/base/bytes';

/** The fields of FlightData: data_header = 2 and data_body = 1000, both bytes. */
const HEADER_TAG = (2 << 3) | 2;
const BODY_TAG = (1000 << 3) | 2;
/** Enough for two tags and two lengths. */
const FRAME_BYTES = 16;

/**
 * A FlightData message with room for its body. The body is written directly into it, because copying is most of the
 * work of sending a stored file.
 */
export interface FlightDataBytes {
  readonly message: Buffer;
  /** The part of `message` for the body. */
  readonly body: Uint8Array;
}

/** Makes the message for the metadata of one Arrow message (a flatbuffer), with room for a body, in `writer`. */
export function encodeFlightData(writer: ByteWriter, metadata: Uint8Array, bodyBytes: number): FlightDataBytes {
  writer.reset();
  writer.ensure(metadata.length + bodyBytes + FRAME_BYTES);
  writer.uint8(HEADER_TAG);
  writer.delimited(metadata);
  writer.varint32(BODY_TAG);
  writer.varint32(bodyBytes);
  const start = writer.offset;
  writer.offset += bodyBytes;
  const message = writer.written();
  return { message, body: message.subarray(start) };
}
