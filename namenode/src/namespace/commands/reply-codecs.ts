import type { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { FileStatusRecord } from '../../generated/command.js';
import type { FileStatus } from '../tree/file-status.js';

/** How the retry cache stores the reply of a command. */
export interface CachedReplyCodec<Reply = unknown> {
  /** If this returns false, a retried call is executed again. */
  isCached(reply: Reply): boolean;
  encode(writer: ByteWriter, reply: Reply): void;
  decode(reader: ByteReader): Reply;
}

/**
 * For a command that clients never retry, or that may safely run again while its client still waits. As for any
 * command, an attempt that arrives after a later attempt is rejected.
 */
export const REPLY_NOT_CACHED = 'NOT_CACHED';

/**
 * Only `true` is stored. Most of these calls are @AtMostOnce in ClientProtocol. Others are @Idempotent there, but
 * retrying one after another client has changed the same thing would undo that change.
 */
export const SUCCESS_REPLY_CODEC: CachedReplyCodec<boolean> = {
  isCached: (reply) => reply,
  encode: () => {},
  decode: () => true,
};

/** Both `true` and `false` are stored. */
export const BOOLEAN_REPLY_CODEC: CachedReplyCodec<boolean> = {
  isCached: () => true,
  encode: (writer, reply) => writer.uint8(reply ? 1 : 0),
  decode: (reader) => reader.uint8() !== 0,
};

export const TEXT_REPLY_CODEC: CachedReplyCodec<string> = {
  isCached: () => true,
  encode: (writer, reply) => void writer.utf8(reply),
  decode: (reader) => reader.utf8(reader.remaining),
};

/** The status of a file in a stored reply. */
export function fileStatusFromCachedReply(record: FileStatusRecord): FileStatus {
  return { ...record, name: '', childCount: 0, target: '' } as FileStatus;
}
