import { once } from 'node:events';
import { connect, type IncomingHttpHeaders } from 'node:http2';
import { buffer } from 'node:stream/consumers';
import type { FlightMethod } from '@rfs/flight/server';
import { tableFromArrays, tableToIPC } from 'apache-arrow';
import type { AccessResult } from './access-result.fixture.js';
import { type AuthzCases, createAuthzCaseBuilders, EXEMPT_NO_FILE_ACCESS } from './case.fixture.js';
import { AUTHZ_TEST_USER, type AuthzHarness } from './harness.fixture.js';
import { KNOWN_FILE_NAME, KNOWN_SUBDIRECTORY_NAME, type ProtectedTree } from './tree.fixture.js';

const PERMISSION_DENIED = '7';

/** A length-delimited field of a protobuf message. Its value is shorter than 16 KiB. */
function field(number: number, value: string | Uint8Array): Buffer {
  const bytes = Buffer.from(value);
  return Buffer.concat([Buffer.of((number << 3) | 2, (bytes.length & 0x7f) | 0x80, bytes.length >> 7), bytes]);
}

/** One gRPC call with one message, to the Flight port of the datanode. */
async function send(
  { cluster }: AuthzHarness,
  [method, ...fields]: readonly [FlightMethod, ...Buffer[]],
): Promise<AccessResult> {
  const session = connect(cluster.description.datanodes[0]!.flight!.replace('grpc:', 'http:'));
  const stream = session.request({
    ':method': 'POST',
    ':path': `/arrow.flight.protocol.FlightService/${method}`,
    ...{ 'content-type': 'application/grpc', te: 'trailers', 'user.name': AUTHZ_TEST_USER },
  });
  const headers: IncomingHttpHeaders = {};
  for (const event of ['response', 'trailers']) stream.on(event, (more) => Object.assign(headers, more));
  const frame = Buffer.concat([Buffer.alloc(5), ...fields]);
  frame.writeUInt32BE(frame.length - 5, 1);
  const [body] = await Promise.all([buffer(stream.end(frame)), once(stream, 'close')]).finally(() => session.close());
  const [status, text] = [headers['grpc-status'], `${headers['grpc-message']} ${body.toString('latin1')}`];
  return { outcome: status === '0' ? 'done' : status === PERMISSION_DENIED ? 'denied' : `${status} ${text}`, text };
}

const { read, change, filtered } = createAuthzCaseBuilders(send);
const command = (path: string): string => JSON.stringify({ path });
/** The fields of a FlightDescriptor with a command. */
const descriptor = ({ dir }: ProtectedTree): Buffer =>
  Buffer.concat([Buffer.of(8, 2), field(2, command(`${dir}/${KNOWN_FILE_NAME}`))]);

/** The metadata of the first message of an Arrow stream. */
function schema(): Uint8Array {
  const stream = Buffer.from(tableToIPC(tableFromArrays({ n: Int32Array.of(1) }), 'stream'));
  return stream.subarray(8, 8 + stream.readUInt32LE(4));
}

/** The compiler requires an entry for each method of the server. */
export const FLIGHT_AUTHZ_CASES: AuthzCases<FlightMethod> = {
  DoGet: read('file', (t) => ['DoGet', field(1, command(`${t.dir}/${KNOWN_FILE_NAME}`))], 'content'),
  GetSchema: read('file', (t) => ['GetSchema', descriptor(t)]),
  GetFlightInfo: read('file', (t) => ['GetFlightInfo', descriptor(t)]),
  ListFlights: read('directory', (t) => ['ListFlights', field(1, t.dir)], 'name'),
  DoPut: change('file', (t) => ['DoPut', field(1, descriptor(t)), field(2, schema())]),
  DoAction: 'Each action has a row',
  Handshake: EXEMPT_NO_FILE_ACCESS,
  ListActions: EXEMPT_NO_FILE_ACCESS,
};

/** By the types that ListActions returns. */
export const FLIGHT_ACTION_AUTHZ_CASES: AuthzCases = {
  delete: change('directory', (t) => [
    'DoAction',
    field(1, 'delete'),
    field(2, command(`${t.dir}/${KNOWN_SUBDIRECTORY_NAME}`)),
  ]),
  mkdirs: change('directory', (t) => ['DoAction', field(1, 'mkdirs'), field(2, command(`${t.dir}/new`))]),
};

export const FLIGHT_NAMESPACE_AUTHZ_CASES: AuthzCases = {
  files: filtered((t) => ['DoGet', field(1, command(`/.reserved/tables/files${t.parent}`))], 'name'),
};
