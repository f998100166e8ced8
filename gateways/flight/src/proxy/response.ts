import type { OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { status as GrpcStatus } from '@grpc/grpc-js';
import { truncateStatusDetails } from '../errors.js';

/** Sends the headers of a response, unless they have been sent or the client has gone. */
export function beginResponse(stream: ServerHttp2Stream, headers: OutgoingHttpHeaders = {}): void {
  if (stream.headersSent || stream.destroyed || stream.closed) return;
  stream.respond({ ':status': 200, 'content-type': 'application/grpc', ...headers }, { waitForTrailers: true });
}

/** Ends a response. The trailers must have its status. */
export function endResponse(stream: ServerHttp2Stream, trailers: OutgoingHttpHeaders): void {
  if (stream.destroyed || stream.closed) return;
  beginResponse(stream);
  stream.once('wantTrailers', () => stream.sendTrailers(trailers));
  stream.end();
  // Discards the rest of the client's request.
  stream.resume();
}

/** The trailers that tell a client how its call has ended. */
export function statusTrailers(code: GrpcStatus, details: string): OutgoingHttpHeaders {
  return { 'grpc-status': String(code), 'grpc-message': encodeURI(truncateStatusDetails(details)) };
}
