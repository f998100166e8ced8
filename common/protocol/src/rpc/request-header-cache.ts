import type { ByteReader } from '@rfs/base/bytes';
import { NO_CLIENT_ID } from './constants.js';
import { equalsByteRange, type RequestHeaderView } from './headers.js';

/** A longer value is not kept, because an idle connection must take little memory. */
const MAX_CACHED_BYTES = 1024;

/** What the last call of a connection had in its header. It is usually the same as before, and then not decoded again. */
export class RequestHeaderCache {
  private lastClientId: Uint8Array = NO_CLIENT_ID;
  private lastContextBytes: Uint8Array = NO_CLIENT_ID;
  private lastContext: string | undefined = undefined;

  /** The client id in the frame's header. If it is the same as before, the same object is returned. */
  clientId({ clientIdAt, clientIdLength }: RequestHeaderView, buffer: Buffer): Uint8Array {
    if (equalsByteRange(this.lastClientId, buffer, clientIdAt, clientIdLength)) return this.lastClientId;
    const clientId = new Uint8Array(buffer.subarray(clientIdAt, clientIdAt + clientIdLength));
    if (clientIdLength <= MAX_CACHED_BYTES) this.lastClientId = clientId;
    return clientId;
  }

  /** The caller context in the frame's header. This may move the reader. */
  callerContext(header: RequestHeaderView, reader: ByteReader, buffer: Buffer): string | undefined {
    const { callerContextAt: at, callerContextLength: length } = header;
    if (length > MAX_CACHED_BYTES) return header.readCallerContext(reader, buffer);
    if (!equalsByteRange(this.lastContextBytes, buffer, at, length)) {
      this.lastContext = header.readCallerContext(reader, buffer);
      this.lastContextBytes = new Uint8Array(buffer.subarray(at, at + length));
    }
    return this.lastContext;
  }
}
