import type { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { FileStatusRecord } from '../../generated/command.js';
import type { FileStatus } from '../tree/file-status.js';

/** How the reply of a command is stored for repeated calls. */
export interface CachedReply<Reply = unknown> {
  /** If this returns false, a repeated call is decided again. */
  isCached(reply: Reply): boolean;
  encode(writer: ByteWriter, reply: Reply): void;
  decode(reader: ByteReader): Reply;
}

/**
 * For a command that no client repeats, or that may run again while its client still waits. As for any command, an attempt that
 * arrives after a later one is refused.
 */
export const NOT_CACHED = 'NOT_CACHED';

/**
 * Only `true` is stored. Most of these calls are @AtMostOnce in ClientProtocol. Others are @Idempotent there, but
 * repeating one after another client has changed the same thing would undo that change.
 */
export const SUCCESS: CachedReply<boolean> = { isCached: (reply) => reply, encode: () => {}, decode: () => true };

/** Both `true` and `false` are stored. */
export const BOOLEAN: CachedReply<boolean> = {
  isCached: () => true,
  encode: (writer, reply) => writer.uint8(reply ? 1 : 0),
  decode: (reader) => reader.uint8() !== 0,
};

export const TEXT: CachedReply<string> = {
  isCached: () => true,
  encode: (writer, reply) => void writer.utf8(reply),
  decode: (reader) => reader.utf8(reader.remaining),
};

/** The status of a file in a stored reply. */
export function statusFrom(record: FileStatusRecord): FileStatus {
  return { ...record, name: '', childCount: 0, target: '' } as FileStatus;
}
