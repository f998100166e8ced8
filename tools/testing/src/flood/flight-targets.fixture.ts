import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { connect as connectTls } from 'node:tls';
import { FLIGHT_METHODS, FLIGHT_SERVICE } from '@rfs/flight/server';
import { FLOOD_ADDRESS, type FloodCluster, type FloodTarget } from './flood.fixture.js';

/** Together, the calls of all methods exceed the limit on waiting logins. */
const CALLS = 130;
/** Only a record batch may be this long. */
const OVERSIZED_BYTES = 64 << 20;
const DATA = Buffer.alloc(1 << 20);

function open(harness: FloodCluster, localAddress: string): ClientHttp2Session {
  const { hostname: host, port } = new URL(harness.cluster.description.datanodes[0]?.flight as string);
  const options = {
    host,
    port: Number(port),
    localAddress,
    secureContext: harness.secureContext,
    ALPNProtocols: ['h2'],
  };
  const session = connect(`https://${host}:${port}`, { createConnection: () => connectTls(options) });
  harness.closeAfterFlood(() => session.destroy());
  return session.on('error', () => undefined);
}

function call(session: ClientHttp2Session, method: string, bearer: string): ClientHttp2Stream {
  const headers = { 'content-type': 'application/grpc', te: 'trailers', authorization: `Bearer ${bearer}` };
  return session
    .request({ ':method': 'POST', ':path': `/${FLIGHT_SERVICE}/${method}`, ...headers })
    .on('error', () => undefined);
}

/** The gRPC status of a call; undefined if it was reset. */
function statusOf(stream: ClientHttp2Stream): Promise<string | undefined> {
  return new Promise((resolve) => {
    stream.resume().once('close', () => resolve(undefined));
    stream.once('trailers', (trailers) => resolve(String(trailers['grpc-status'])));
  });
}

function prefixOf(messageBytes: number): Buffer {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(messageBytes, 1);
  return prefix;
}

/** Calls ListActions from the address of other users, and returns the gRPC status. */
export function listFlightActions(harness: FloodCluster, bearer: string): Promise<string | undefined> {
  return statusOf(call(open(harness, '127.0.0.1'), 'ListActions', bearer).end(prefixOf(0)));
}

/** An unauthenticated client invents a token, which a namenode must check. */
export function flightTargets(harness: FloodCluster): FloodTarget[] {
  return [...Object.keys(FLIGHT_METHODS), 'Unknown'].map((method) => ({
    name: `Flight's ${method}`,
    sendOversized(user) {
      const stream = call(open(harness, FLOOD_ADDRESS), method, user?.bearer ?? 'invented');
      stream.write(Buffer.concat([prefixOf(OVERSIZED_BYTES), DATA]));
      return statusOf(stream);
    },
    async sendMany(user) {
      const session = open(harness, FLOOD_ADDRESS);
      await once(session, 'connect');
      for (let count = 0; count < CALLS; count++) call(session, method, user?.bearer ?? 'invented').write(prefixOf(1));
      await new Promise((resolve) => session.ping(resolve));
    },
  }));
}
