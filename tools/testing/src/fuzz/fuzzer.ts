import { ByteWriter } from '@rfs/base/bytes';
import type { Random } from '@rfs/base/env';

/** What is sent on one connection. */
export interface FuzzConversation {
  readonly pieces: readonly Buffer[];
  /**
   * The number of answers to expect. There may be more, or fewer when a piece makes the server close the connection.
   */
  readonly frames: number;
  /** How long the server may be silent before the connection is closed, if its answers take longer than a moment. */
  readonly quietMs?: number;
}

/** Makes the conversations for one port. */
export interface ProtocolFuzzer {
  conversation(random: Random): FuzzConversation;
}

/** The length in four bytes, followed by what `content` writes. */
export function lengthPrefixedFrame(content: (writer: ByteWriter) => void): Buffer {
  const writer = new ByteWriter();
  writer.uint32(0);
  content(writer);
  writer.setUint32(0, writer.offset - 4);
  return writer.copy();
}

/** The length as a varint, followed by what `content` writes. */
export function writeVarintDelimited(writer: ByteWriter, content: (writer: ByteWriter) => void): void {
  const at = writer.beginDelimited();
  content(writer);
  writer.endDelimited(at);
}
