import { isUtf8 } from 'node:buffer';
import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import { UrlEncodingSocket } from './url-encoding-socket.js';

/** The error of node:http for a request that it does not understand. */
interface ParserError extends Error {
  readonly code?: string;
  /** The position in `rawPacket` where the parser stopped. */
  readonly bytesParsed?: number;
  /** The bytes that arrived last. */
  readonly rawPacket?: Buffer;
}

type ErrorListener = (error: ParserError, socket: Socket) => void;

const configuredServers = new WeakSet<Server>();

/**
 * Accepts names in request lines that are not percent-encoded, and reads them as UTF-8. Hadoop's WebHDFS client sends
 * such names, and Jetty accepts them. Node's parser refuses all bytes above 0x7f. So the connection is passed to a new
 * parser, which gets the line percent-encoded. Requests that the first parser understands are not affected.
 */
export function acceptUnencodedPaths(server: Server): void {
  if (configuredServers.has(server)) return;
  configuredServers.add(server);
  /** Connections that were taken over. Their first parser may still report a request timeout. */
  const taken = new WeakSet<Socket | UrlEncodingSocket>();
  const previousListeners = server.listeners('clientError') as ErrorListener[];
  server.removeAllListeners('clientError');
  server.on('clientError', (error: ParserError, socket: Socket | UrlEncodingSocket) => {
    if (taken.has(socket)) {
      if (error.code !== 'ERR_HTTP_REQUEST_TIMEOUT') socket.destroy();
      return;
    }
    const refused = findRepairableRequest(error);
    if (refused === undefined) {
      for (const listener of previousListeners) listener.call(server, error, socket as Socket);
      return;
    }
    taken.add(socket);
    const base = socket instanceof UrlEncodingSocket ? socket.detach() : socket;
    server.emit('connection', new UrlEncodingSocket(base, refused));
  });
}

/**
 * The bytes that arrived, if they begin with a request whose first line is valid after its names are percent-encoded.
 */
function findRepairableRequest({ code, bytesParsed = 0, rawPacket }: ParserError): Buffer | undefined {
  if (code !== 'HPE_INVALID_URL' || rawPacket === undefined) return undefined;
  const lineFeed = rawPacket.indexOf('\n');
  const line = rawPacket.subarray(0, lineFeed < 0 ? rawPacket.length : lineFeed);
  const isRaw = bytesParsed < line.length && (rawPacket[bytesParsed] as number) > 0x7f;
  const startsHere = /^[A-Z]+ \//.test(rawPacket.toString('latin1', 0, 16));
  // When the line is longer than this packet, its rest is still to come, and so may be a part of its last character.
  const isGood = lineFeed < 0 || isUtf8(line);
  return isRaw && startsHere && isGood ? rawPacket : undefined;
}
