import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import { type RpcSaslProto, RpcSaslProto_SaslState as SaslState } from '../../messages/index.js';
import { SaslError, type SecurityLayer } from '../../sasl/index.js';
import { CALL_ID_SASL } from '../constants.js';
import { FrameReader, type FrameSink } from '../frames.js';
import { RequestHeaderView, ResponseHeaderView } from '../headers.js';
import type { SendBuffer } from '../send-buffer.js';
import { writeSaslRequest } from './client-handshake.js';
import { readSaslMessage, writeSaslResponse } from './negotiation.js';

/** A connection after its login. */
export interface ProtectedConnection extends FrameSink {
  /** The peer sent a message that is not authentic, or the security layer failed. The connection must be closed. */
  layerFailed(error: unknown): void;
}

export interface SaslWrappingOptions {
  readonly side: 'client' | 'server';
  readonly layer: SecurityLayer;
  readonly frames: FrameReader;
  readonly sendBuffer: SendBuffer;
  /** True when frames that are not wrapped are passed on instead of refused. */
  readonly takesUnwrapped: boolean;
}

/** Room for the header of a frame and for what a layer adds. */
const OVERHEAD_BYTES = 256;
/** The decoded form of a wrapped frame is one token. */
const MESSAGE_HEAP_BYTES = 1024;

/**
 * Puts a security layer under a connection. From now on, every frame on the wire is a SASL message in the state WRAP.
 * Their tokens together are the usual stream of frames. What was written before is still sent as it is.
 */
export function applySecurityLayer(connection: ProtectedConnection, options: SaslWrappingOptions): void {
  const wrapping = new Wrapping(connection, options);
  options.frames.sink = wrapping;
  options.sendBuffer.transform = (bytes) => wrapping.wrap(bytes);
}

class Wrapping implements FrameSink {
  private readonly connection: ProtectedConnection;
  private readonly options: SaslWrappingOptions;
  private readonly reader = new ByteReader(new Uint8Array(0));
  private readonly header: RequestHeaderView | ResponseHeaderView;
  private readonly inner: FrameReader;
  private clearBytes: number;
  private shouldContinue = true;

  constructor(connection: ProtectedConnection, options: SaslWrappingOptions) {
    this.connection = connection;
    this.options = options;
    this.header = options.side === 'server' ? new RequestHeaderView() : new ResponseHeaderView();
    this.clearBytes = options.sendBuffer.writer.offset;
    const frame: FrameSink['frame'] = (buffer, start, end, own) => {
      this.shouldContinue = connection.frame(buffer, start, end, own);
      return this.shouldContinue;
    };
    this.inner = new FrameReader({ frame }, options.frames.maxBytes);
  }

  get heldBytes(): number {
    return this.inner.heldBytes;
  }

  get expectedBytes(): number {
    return this.inner.expectedBytes;
  }

  frame(buffer: Buffer, start: number, end: number, own: boolean): boolean {
    let plain: Buffer | null;
    try {
      plain = this.unwrap(buffer, start, end);
    } catch (error) {
      this.connection.layerFailed(error);
      return false;
    }
    if (plain === null) return this.connection.frame(buffer, start, end, own);
    if (this.inner.feed(plain, 0, plain.length)) return this.shouldContinue;
    this.connection.layerFailed(new SaslError(`a frame is longer than ${this.inner.maxBytes} bytes`));
    return false;
  }

  /**
   * Never splits a response across tokens, because the Go client reads each response from one token. Hadoop's server
   * does the same.
   */
  wrap(bytes: Uint8Array): Uint8Array {
    const { side, layer } = this.options;
    const pieceBytes = side === 'server' ? bytes.length : layer.maxPlainBytes;
    const write = side === 'server' ? writeSaslResponse : writeSaslRequest;
    const writer = new ByteWriter(bytes.length + OVERHEAD_BYTES * Math.ceil(bytes.length / pieceBytes));
    writer.bytes(bytes.subarray(0, this.clearBytes));
    try {
      for (let at = this.clearBytes; at < bytes.length; at += pieceBytes) {
        const message: RpcSaslProto = {
          state: SaslState.WRAP,
          token: layer.wrap(bytes.subarray(at, at + pieceBytes)),
          auths: [],
        };
        write(writer, message);
      }
    } catch (error) {
      this.connection.layerFailed(error);
    }
    this.clearBytes = 0;
    return writer.written();
  }

  /** Null for a frame that is not wrapped, if that is allowed. Throws SaslError and MalformedBytes. */
  private unwrap(buffer: Buffer, start: number, end: number): Buffer | null {
    const { reader, header } = this;
    const { side, layer, takesUnwrapped } = this.options;
    reader.reset(buffer, start, end);
    header.read(reader, reader.delimitedEnd());
    if (header.callId !== CALL_ID_SASL) {
      if (takesUnwrapped) return null;
      throw new SaslError(side === 'server' ? UNWRAPPED_REQUEST : 'Server sent non-wrapped response');
    }
    reader.heapBytesLeft = MESSAGE_HEAP_BYTES;
    const { state, token } = readSaslMessage(reader);
    if (state !== SaslState.WRAP || token === undefined) throw new SaslError('Negotiation is already complete');
    return layer.unwrap(token);
  }
}

const UNWRAPPED_REQUEST =
  'The client has agreed to protect its calls, but has sent one without protection. The Go client colinmarc/hdfs does ' +
  'that: see rfs.rpc.unwrapped-requests.allowed';
