import { once } from 'node:events';
import { connect, type IncomingHttpHeaders } from 'node:http2';
import { buffer } from 'node:stream/consumers';
import type { FlightMethod } from '@rfs/flight/server';
import { tableFromArrays, tableToIPC } from 'apache-arrow';
import type { Answer } from './answer.fixture.js';
import { NO_FILE, type Rows, rowsOf } from './row.fixture.js';
import { type Site, USER } from './site.fixture.js';
import { FILE, SUBDIRECTORY, type Tree } from './tree.fixture.js';

const PERMISSION_DENIED = '7';

/** A length-delimited field of a protobuf message. Its value is shorter than 16 KiB. */
function field(number: number, value: string | Uint8Array): Buffer {
  const bytes = Buffer.from(value);
  return Buffer.concat([Buffer.of((number << 3) | 2, (bytes.length & 0x7f) | 0x80, bytes.length >> 7), bytes]);
}

/** One gRPC call with one message, to the Flight port of the datanode. */
async function send({ cluster }: Site, [method, ...fields]: readonly [FlightMethod, ...Buffer[]]): Promise<Answer> {
  const session = connect(cluster.description.datanodes[0]!.flight!.replace('grpc:', 'http:'));
  const stream = session.request({
    ':method': 'POST',
    ':path': `/arrow.flight.protocol.FlightService/${method}`,
    ...{ 'content-type': 'application/grpc', te: 'trailers', 'user.name': USER },
  });
  const headers: IncomingHttpHeaders = {};
  for (const event of ['response', 'trailers']) stream.on(event, (more) => Object.assign(headers, more));
  const frame = Buffer.concat([Buffer.alloc(5), ...fields]);
  frame.writeUInt32BE(frame.length - 5, 1);
  const [body] = await Promise.all([buffer(stream.end(frame)), once(stream, 'close')]).finally(() => session.close());
  const [status, text] = [headers['grpc-status'], `${headers['grpc-message']} ${body.toString('latin1')}`];
  return { outcome: status === '0' ? 'done' : status === PERMISSION_DENIED ? 'denied' : `${status} ${text}`, text };
}

const { read, change, filtered } = rowsOf(send);
const command = (path: string): string => JSON.stringify({ path });
/** The fields of a FlightDescriptor with a command. */
const descriptor = ({ dir }: Tree): Buffer => Buffer.concat([Buffer.of(8, 2), field(2, command(`${dir}/${FILE}`))]);

/** The metadata of the first message of an Arrow stream. */
function schema(): Uint8Array {
  const stream = Buffer.from(tableToIPC(tableFromArrays({ n: Int32Array.of(1) }), 'stream'));
  return stream.subarray(8, 8 + stream.readUInt32LE(4));
}

/** The compiler requires an entry for each method of the server. */
export const FLIGHT_ROWS: Rows<FlightMethod> = {
  DoGet: read('file', (t) => ['DoGet', field(1, command(`${t.dir}/${FILE}`))], 'content'),
  GetSchema: read('file', (t) => ['GetSchema', descriptor(t)]),
  GetFlightInfo: read('file', (t) => ['GetFlightInfo', descriptor(t)]),
  ListFlights: read('directory', (t) => ['ListFlights', field(1, t.dir)], 'name'),
  DoPut: change('file', (t) => ['DoPut', field(1, descriptor(t)), field(2, schema())]),
  DoAction: 'Each action has a row',
  Handshake: NO_FILE,
  ListActions: NO_FILE,
};

/** By the types that ListActions returns. */
export const FLIGHT_ACTION_ROWS: Rows = {
  delete: change('directory', (t) => ['DoAction', field(1, 'delete'), field(2, command(`${t.dir}/${SUBDIRECTORY}`))]),
  mkdirs: change('directory', (t) => ['DoAction', field(1, 'mkdirs'), field(2, command(`${t.dir}/new`))]),
};

export const FLIGHT_NAMESPACE_ROWS: Rows = {
  files: filtered((t) => ['DoGet', field(1, command(`/.reserved/tables/files${t.parent}`))], 'name'),
};
