import type { IncomingHttpHeaders } from 'node:http2';
import { Metadata, Server, type ServerDuplexStream, type StatusObject } from '@grpc/grpc-js';
import { MAX_BATCH_BYTES } from '../proxy/index.js';

type Stream = ServerDuplexStream<Buffer, Buffer>;

/** A call of a method. */
export interface GrpcCall {
  readonly stream: Pick<Stream, 'sendMetadata'>;
  readonly headers: IncomingHttpHeaders;
  /** The messages of the client. Throws if the call is cancelled. */
  readonly requests: AsyncGenerator<Buffer, void>;
  /** Sent with the status, after the last message. */
  readonly trailers: Metadata;
}

/** Responds to a call with messages. Each is copied before the next one is requested. An error ends the call. */
export type GrpcMethod = (call: GrpcCall) => AsyncIterable<Buffer>;

/** The status that a client gets for an error. It is not called if the client has gone. */
type ErrorMapper = (error: unknown, path: string) => Pick<StatusObject, 'code' | 'details'>;

/** A server with the methods of `service`, such as `package.Service`. It sends no faster than the client reads. */
export function createGrpcServer(service: string, methods: Record<string, GrpcMethod>, statusOf: ErrorMapper): Server {
  const server = new Server({ 'grpc.max_receive_message_length': MAX_BATCH_BYTES });
  const identity = (bytes: Buffer) => bytes;
  for (const [name, method] of Object.entries(methods)) {
    server.register(
      `/${service}/${name}`,
      (stream: Stream) => serve(stream, method, statusOf),
      identity,
      identity,
      'bidi',
    );
  }
  return server;
}

async function serve(stream: Stream, method: GrpcMethod, statusOf: ErrorMapper): Promise<void> {
  const headers = stream.metadata.toHttp2Headers() as IncomingHttpHeaders;
  const trailers = new Metadata();
  let sent: Promise<void> | undefined;
  let resume = (): void => undefined;
  // The library does not complete a write to a client that has gone.
  stream.once('cancelled', () => resume());
  try {
    // While a message is sent, the next one is read.
    for await (const message of method({ stream, headers, requests: readRequests(stream), trailers })) {
      await sent;
      if (stream.cancelled) return;
      sent = new Promise((resolve) => {
        resume = resolve;
        stream.write(message, resume);
      });
    }
    stream.end(trailers);
  } catch (error) {
    if (!stream.cancelled) stream.emit('error', { ...statusOf(error, stream.getPath()), metadata: trailers });
  }
}

async function* readRequests(stream: Stream): AsyncGenerator<Buffer, void> {
  // The stream must stay open for the response.
  yield* stream.iterator({ destroyOnReturn: false });
  // The library reports a broken connection as a normal end of the messages too.
  if (stream.cancelled) throw new Error('the call was cancelled');
}
