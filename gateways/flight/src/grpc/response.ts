import type { OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { GrpcStatus } from '../grpc-status.js';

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

/** gRPC's clients refuse long trailers (8 KB by default), and a character can take 9 bytes in them. */
const MAX_DETAILS_CHARS = 800;

/** The trailers that tell a client how its call has ended. */
export function statusTrailers(code: GrpcStatus, details: string): OutgoingHttpHeaders {
  // Half of a surrogate pair cannot be encoded, and a buffer replaces it.
  const message = encodeURI(Buffer.from(details.slice(0, MAX_DETAILS_CHARS)).toString());
  return { 'grpc-status': String(code), 'grpc-message': message };
}
