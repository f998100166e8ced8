import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import { StreamByteSource } from '../byte-source.js';
import { FlightRefusal } from '../errors.js';
import { GrpcStatus } from '../grpc-status.js';
import { beginResponse, endResponse, statusTrailers } from './response.js';
import type { StreamHandler } from './server.js';

/** A call of a method. */
export interface GrpcCall {
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  /** The messages of the client. */
  readonly requests: AsyncGenerator<Buffer, void>;
  /** Headers of the response. They are sent with the first message. */
  readonly answer: Record<string, string>;
  /** Headers that are sent with the status, after the last message. */
  readonly trailers: Record<string, string>;
}

/**
 * Responds to a call with messages. The bytes of message n must not change until message n + 2 is requested. An error
 * ends the call.
 */
export type GrpcMethod = (call: GrpcCall) => AsyncIterable<Uint8Array>;

export interface GrpcOptions {
  /** The methods by their paths, such as `/package.Service/Method`. */
  readonly methods: Readonly<Record<string, GrpcMethod>>;
  /** The status that a client gets for an error. */
  readonly refusalOf: (error: unknown, path: string) => { readonly code: GrpcStatus; readonly details: string };
  /** Longer messages of clients are refused. */
  readonly maxReceivedBytes: number;
}

/** Before each message are a byte that says whether it is compressed, and its length in 4 bytes. */
const PREFIX_BYTES = 5;

/**
 * Serves gRPC calls with these methods (https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md). It sends
 * messages no faster than the client reads them, and stops when the client has gone. PERF: messages are sent without
 * copying. The package @grpc/grpc-js copies each one, which takes as long as all the rest of reading a stored table.
 */
export function grpcHandler(options: GrpcOptions): StreamHandler {
  return (stream, headers) => void serve(options, stream, headers);
}

async function serve(options: GrpcOptions, stream: ServerHttp2Stream, headers: IncomingHttpHeaders): Promise<void> {
  const path = headers[':path'] ?? '';
  const { methods, refusalOf, maxReceivedBytes } = options;
  const answer: Record<string, string> = {};
  const trailers: Record<string, string> = {};
  let sent = Promise.resolve();
  let goOn = (): void => undefined;
  stream.once('close', () => goOn());
  try {
    const method = Object.hasOwn(methods, path) ? methods[path] : undefined;
    if (method === undefined) throw new FlightRefusal(GrpcStatus.UNIMPLEMENTED, `There is no method ${path}`);
    // While a message is sent, the next one is read. There are never more than two in memory.
    for await (const message of method({
      path,
      headers,
      requests: readRequests(stream, maxReceivedBytes),
      answer,
      trailers,
    })) {
      await sent;
      if (stream.destroyed) return;
      beginResponse(stream, answer);
      sent = new Promise((resolve) => {
        goOn = resolve;
        stream.cork();
        stream.write(prefixOf(message));
        stream.write(message, () => resolve());
        stream.uncork();
      });
    }
    await sent;
    beginResponse(stream, answer);
    endResponse(stream, { ...trailers, ...statusTrailers(GrpcStatus.OK, '') });
  } catch (error) {
    // If the client has disconnected, the call counts as cancelled, and the error is not passed to `refusalOf`.
    const { code, details } = stream.destroyed ? { code: GrpcStatus.CANCELLED, details: '' } : refusalOf(error, path);
    beginResponse(stream, answer);
    endResponse(stream, { ...trailers, ...statusTrailers(code, details) });
  }
}

function prefixOf({ length }: Uint8Array): Buffer {
  const prefix = Buffer.alloc(PREFIX_BYTES);
  prefix.writeUInt32BE(length, 1);
  return prefix;
}

async function* readRequests(stream: ServerHttp2Stream, maxBytes: number): AsyncGenerator<Buffer, void> {
  // The stream must stay open for the response.
  const source = new StreamByteSource(stream.iterator({ destroyOnReturn: false }));
  const prefix = Buffer.alloc(PREFIX_BYTES);
  while ((await source.fill(prefix)) === PREFIX_BYTES) {
    if (prefix[0] !== 0) throw new FlightRefusal(GrpcStatus.UNIMPLEMENTED, 'Compressed messages are not supported');
    const length = prefix.readUInt32BE(1);
    if (length > maxBytes) {
      const text = `A message has ${length} bytes, but only ${maxBytes} are allowed. Send smaller record batches`;
      throw new FlightRefusal(GrpcStatus.RESOURCE_EXHAUSTED, text);
    }
    const message = Buffer.allocUnsafeSlow(length);
    if ((await source.fill(message)) < length)
      throw new FlightRefusal(GrpcStatus.CANCELLED, 'A message is not complete');
    yield message;
  }
}
