import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { VirtualClock } from '@rfs/base/system';
import { HttpClient } from '@rfs/client/http';
import {
  Bool,
  DateDay,
  Dictionary,
  Field,
  Float64,
  Int32,
  Int64,
  List,
  RecordBatchFileWriter,
  Struct,
  Table,
  TimestampMicrosecond,
  tableFromIPC,
  tableToIPC,
  Utf8,
  vectorFromArray,
} from 'apache-arrow';
import { parquetMetadata } from 'hyparquet';
import { Table as ParquetTable, writeParquet } from 'parquet-wasm';
import { type ArrowMessage, encapsulateIpcMessage } from '../arrow/index.js';
import { parseFlightDescriptor, parseTicket, type TableRequest } from '../requests/index.js';
import { testFilterEngine } from '../selection/engine.fixture.js';
import { InMemoryDfsClient } from '../tables/in-memory-dfs-client.fixture.js';
import { listTableFiles } from '../tables/index.js';
import {
  DatanodeFlightLocator,
  type FlightPlanningContext,
  listFlights,
  planFlight,
  readFilePart,
  readTable,
} from './index.js';

const ROWS = 3000;
const COLUMNS = {
  id: vectorFromArray(
    each((row) => row),
    new Int32(),
  ),
  long: vectorFromArray(
    each((row) => (row % 3 === 0 ? null : BigInt(row) * 1_000_000_007n)),
    new Int64(),
  ),
  real: vectorFromArray(
    each((row) => row / 4),
    new Float64(),
  ),
  flag: vectorFromArray(
    each((row) => (row % 5 === 0 ? null : row % 2 === 0)),
    new Bool(),
  ),
  text: vectorFromArray(
    each((row) => (row % 7 === 0 ? null : `t${row % 10}é`)),
    new Utf8(),
  ),
  kind: vectorFromArray(
    each((row) => `k${row % 4}`),
    new Dictionary(new Utf8(), new Int32()),
  ),
  day: vectorFromArray(
    each((row) => new Date(row * 86_400_000)),
    new DateDay(),
  ),
  time: vectorFromArray(
    each((row) => row * 1000),
    new TimestampMicrosecond(),
  ),
  list: vectorFromArray(
    each((row) => Array.from({ length: row % 3 }, (_, at) => row + at)),
    new List(new Field('item', new Int32(), true)),
  ),
  both: vectorFromArray(
    each((row) => ({ a: row, b: `b${row}` })),
    new Struct<{ a: Int32; b: Utf8 }>([new Field('a', new Int32(), true), new Field('b', new Utf8(), true)]),
  ),
};
const TABLE = new Table(COLUMNS);
const BATCHES = [0, 1000, 2000].flatMap((from) => TABLE.slice(from, from + 1000).batches);
const ARROW = RecordBatchFileWriter.writeAll(new Table(BATCHES)).toUint8Array(true);
const PARQUET = writeParquet(ParquetTable.fromIPCStream(tableToIPC(TABLE, 'stream')));
const FILES = storing({ '/t.arrow': ARROW, '/t.parquet': PARQUET });

for (const path of ['/t.arrow', '/t.parquet']) {
  test(`${path}: columns and filters give the same rows as the whole table`, async () => {
    assert.deepEqual(await rowsOf(readTable(FILES, { path, columns: undefined, filter: [] })), rows(TABLE));
    const columns = ['both', 'text', 'list', 'flag', 'long', 'kind', 'day', 'time'];
    const request = ticket({
      path,
      columns,
      filter: [
        ['real', '>=', 100],
        ['kind', 'in', ['k1', 'k2']],
        ['text', '!=', 't3é'],
      ],
    });
    assert.ok('path' in request);
    const wanted = rows(TABLE)
      .filter(
        (row) =>
          (row.real as number) >= 100 &&
          ['k1', 'k2'].includes(row.kind as string) &&
          row.text !== null &&
          row.text !== 't3é',
      )
      .map((row) => Object.fromEntries(columns.map((name) => [name, row[name]])));
    assert.ok(wanted.length > 500);
    assert.deepEqual(await rowsOf(readTable(FILES, request)), wanted);
  });
}

test('the endpoints of a file with several blocks give each row once', async () => {
  const files = storing({ '/t.arrow': ARROW }, 50_000);
  const { endpoint, schema } = await planFlight(files, parseFlightDescriptor({ type: 1, path: ['t.arrow'] }), {
    path: [],
  });
  assert.ok(endpoint.length > 1);
  const found = [];
  for (const each of endpoint) {
    const part = parseTicket(each.ticket?.ticket);
    assert.ok('file' in part);
    found.push(...(await rowsOf(readFilePart(files, part))));
  }
  assert.deepEqual(found, rows(TABLE));
  assert.deepEqual(
    tableFromIPC(schema!).schema.fields.map(({ name }) => name),
    Object.keys(COLUMNS),
  );
});

test('a directory is read as one table, as Spark does', async () => {
  const one = (value: number): Uint8Array =>
    RecordBatchFileWriter.writeAll(new Table({ v: vectorFromArray([value], new Int32()) })).toUint8Array(true);
  const files = storing({
    '/sales/_SUCCESS': new Uint8Array(0),
    '/sales/.hidden.arrow': one(0),
    '/sales/_temporary/x.arrow': one(0),
    '/sales/year=2023/town=K%3Aln/a.arrow': one(1),
    '/sales/year=2024/town=__HIVE_DEFAULT_PARTITION__/a.arrow': one(2),
    '/sales/year=2024/town=Rome/a.arrow': one(3),
    '/notes/readme.txt': Buffer.from('text'),
  });
  const read = (filter: unknown[][]) => rowsOf(readTable(files, ticket({ path: '/sales', filter }) as never));
  const all = [
    { v: 1, year: 2023, town: 'K:ln' },
    { v: 3, year: 2024, town: 'Rome' },
    { v: 2, year: 2024, town: null },
  ];
  assert.deepEqual(await read([]), all);
  assert.deepEqual(
    await read([
      ['year', '>', 2023],
      ['v', '<', 3],
    ]),
    [all[2]],
  );
  assert.deepEqual(await read([['year', '>', 3000]]), []);
  const listed = [];
  for await (const { flight_descriptor: descriptor, endpoint } of listFlights(files, '/', assert.fail)) {
    listed.push([descriptor?.path, endpoint.length]);
  }
  assert.deepEqual(listed, [[['sales'], 3]]);
});

test('a ticket with oversized partition values is refused, so that it cannot inflate a small table', () => {
  const partitions = [['a', 'string', 'x'.repeat(900_000)]];
  const ticket = Buffer.from(JSON.stringify({ ...partOf('/t/a.parquet', 1), partitions }));
  assert.throws(() => parseTicket(ticket), /The partitions in the ticket are too long/);
});

test('Flight treats the root like any other directory', async () => {
  const [file] = await listTableFiles(new InMemoryDfsClient({ '/year=2024/a.parquet': Uint8Array.of(1) }), '/');
  assert.deepEqual(file?.partitions, [{ name: 'year', type: 'int32', value: '2024' }]);
});

test('a request that makes no sense is refused', async () => {
  const refusals: readonly [unknown, RegExp][] = [
    ['no JSON', /must be an object/],
    [{}, /no "path"/],
    [{ path: '/t.arrow', columns: [] }, /"columns" must be/],
    [{ path: '/t.arrow', filter: [['id', 'like', 'x']] }, /"filter" must be/],
    [{ path: '/t.arrow', columns: ['nothing'] }, /no column "nothing"/],
    [{ path: '/t.parquet', columns: ['nothing'] }, /no column "nothing"/],
    [{ path: '/t.parquet', filter: [['text', '==', 6]] }, /compared with a text, but not with 6/],
    [{ path: '/t.parquet', filter: [['id', '==', '1) or (true']] }, /compared with a number/],
    [{ path: '/t.parquet', filter: [['day', '==', '06']] }, /but not with "06"/],
    [{ path: '/t.parquet', filter: [['day', '==', '2023-02-30']] }, /but not with/],
    [{ path: '/t.parquet', filter: [['list', '==', 1]] }, /cannot compare the column "list"/],
    [{ ...partOf('/t.arrow', ARROW.length), partitions: [['a', 'int32', 'x']] }, /partitions .* invalid/],
    [partOf('/t.arrow', 1), /has changed/],
    [{ file: '/t.arrow' }, /file in the ticket is invalid/],
    [{ ...partOf('/t.arrow', ARROW.length), range: [2, 9] }, /fewer record batches/],
    [{ ...partOf('/t.parquet', PARQUET.length), range: [2, 9] }, /fewer row groups/],
    [{ ...partOf('/t.arrow', ARROW.length), partitions: [['a', 'map', '']] }, /partitions .* invalid/],
  ];
  for (const [request, message] of refusals) {
    const read = async (): Promise<unknown> => {
      const wanted = ticket(request);
      return rowsOf('file' in wanted ? readFilePart(FILES, wanted) : readTable(FILES, wanted));
    };
    await assert.rejects(read, { name: 'FlightRefusal', message });
  }
});

test('a damaged Arrow file is refused', async () => {
  for (const at of [0, 8, 12, 30]) {
    const damaged = Uint8Array.from(ARROW);
    damaged.fill(0xee, at, at + 4);
    const read = rowsOf(
      readTable(storing({ '/x.arrow': damaged }), { path: '/x.arrow', columns: undefined, filter: [] }),
    );
    await assert.rejects(read, { name: 'FlightRefusal' });
  }
});

test('a filter rounds no number', async () => {
  const files = storing({
    '/t.parquet': parquetOf({ id: [1234567890123456768n, 1234567890123456789n, -3n], n: [0, 1, 2] }),
  });
  const found = async (condition: string) =>
    (await query(files, `{"path": "/t.parquet", "filter": [["id", ${condition}]]}`)).map(({ n }) => n);
  assert.deepEqual(await found('"==", 1234567890123456789'), [1]);
  assert.deepEqual(await found('"in", [1.234567890123456789e18, -2.5]'), [1]);
  assert.deepEqual(await found('"==", 1234567890123456789.0000000000000000000001'), []);
  assert.deepEqual(await found('"<", -2.9'), [2]);
  assert.deepEqual(await found('"<", -3.1'), []);
});

test('each file is sent in the schema of the table, also through its endpoint', async () => {
  const files = storing({
    '/t/000000_0': parquetOf({ x: [1], y: [2] }),
    '/t/b.parquet': parquetOf({ y: [20], z: [0], x: [10] }),
    '/t/c.parquet': parquetOf({ y: [200] }),
  });
  const all = '[{"x":1,"y":2},{"x":10,"y":20},{"x":null,"y":200}]';
  assert.equal(JSON.stringify(await query(files, '{"path": "/t"}')), all);
  const { endpoint } = await planFlight(files, { path: '/t', columns: undefined, filter: [] }, { path: [] });
  const parts = [];
  for (const each of endpoint) parts.push(await rowsOf(readFilePart(files, parseTicket(each.ticket?.ticket) as never)));
  assert.equal(JSON.stringify(parts.flat()), all);
  assert.deepEqual(await query(files, '{"path": "/t", "columns": ["x"]}'), [{ x: 1 }, { x: 10 }, { x: null }]);
});

test('a table is refused if some of its rows would be wrong or missing', async () => {
  const data = parquetOf({ x: [1] });
  const others: readonly [string, Uint8Array, RegExp][] = [
    ['/t/p=1/b.parquet', parquetOf({ x: [1n] }), /b.parquet: The column "x" has the type Int64, but Float64/],
    ['/t/p=1/b.orc', Buffer.from('ORC'), /b.orc: This is not a Parquet or Arrow file/],
    ['/t/_delta_log/0.json', data, /\/t is a table of Delta Lake/],
    ['/t/.hoodie/hoodie.properties', data, /Apache Hudi/],
    ['/t/_spark_metadata/0', data, /streaming file sink/],
    ['/t/metadata/v1.metadata.json', data, /\/t is a table of Apache Iceberg/],
    ['/t/snapshot/snapshot-1', data, /Apache Paimon/],
    ['/t/p=1/delete_delta_0000002_0000002_0000/bucket_00000', data, /Hive ACID/],
  ];
  for (const [other, content, message] of others) {
    const files = storing({ '/t/p=1/a.parquet': data, [other]: content });
    for (const path of ['/t', '/t/p=1']) await assert.rejects(query(files, `{"path": "${path}"}`), { message });
    assert.deepEqual(await query(files, '{"path": "/t/p=1/a.parquet"}'), [{ x: 1 }]);
  }
});

test('partition values keep their characters and digits', async () => {
  const data = parquetOf({ x: [1] });
  const files = storing({ '/t/town=Z%C3%BCrich/id=12345678901234567890/day=2023-02-30/month=06/a.parquet': data });
  const row = { x: 1, town: 'Zürich', id: '12345678901234567890', day: '2023-02-30', month: 6 };
  assert.deepEqual(await query(files, '{"path": "/t", "filter": [["month", "==", "06"], ["town", "==", "Zürich"]]}'), [
    row,
  ]);
});

test('an error of the file system ends the reading of a Parquet file, and is passed on', async () => {
  const context = storing({ '/t.parquet': PARQUET });
  const file = await context.files.open('/t.parquet');
  const isColumn = (position: number): boolean => position > 0 && position < 100;
  context.files.open = async () => ({
    ...file,
    read: (position, into) =>
      isColumn(position) ? Promise.reject(new Error('no replica')) : file.read(position, into),
  });
  await assert.rejects(query(context, '{"path": "/t.parquet"}'), { message: 'no replica' });
});

test('the row count of a Parquet file comes from its row groups, not from the total in the footer', async () => {
  const bytes = Buffer.from(parquetOf({ n: [1, 2, 3] }));
  // In Thrift: the next field is a 64-bit 3, and the next one a list of one struct.
  bytes[bytes.lastIndexOf(Buffer.of(0x16, 0x06, 0x19, 0x1c, 0x19)) + 1] = 0;
  assert.equal(parquetMetadata(new Uint8Array(bytes).buffer).num_rows, 0n);
  assert.equal((await query(storing({ '/t.parquet': bytes }), '{"path": "/t.parquet"}')).length, 3);
});

type Row = Record<string, unknown>;

function each<T>(value: (row: number) => T): T[] {
  return Array.from({ length: ROWS }, (_, row) => value(row));
}

function partOf(path: string, lengthBytes: number): object {
  const file = [path, `1-0-${lengthBytes}`];
  return { file, schemaFile: file };
}

function parquetOf(columns: Readonly<Record<string, readonly unknown[]>>): Uint8Array {
  const vectors = Object.entries(columns).map(([name, values]) => [name, vectorFromArray(values)]);
  return writeParquet(ParquetTable.fromIPCStream(tableToIPC(new Table(Object.fromEntries(vectors)), 'stream')));
}

/** @param command JSON */
function query(context: FlightPlanningContext, command: string): Promise<Row[]> {
  return rowsOf(readTable(context, parseTicket(Buffer.from(command)) as TableRequest));
}

function ticket(request: unknown): ReturnType<typeof parseTicket> {
  return parseTicket(new TextEncoder().encode(JSON.stringify(request)));
}

function storing(contents: Readonly<Record<string, Uint8Array>>, blockBytes?: number): FlightPlanningContext {
  return {
    files: new InMemoryDfsClient(contents, blockBytes),
    engine: testFilterEngine,
    locations: new DatanodeFlightLocator(
      new VirtualClock(),
      new HttpClient({ config: loadConfig(clientOptions, {}), user: 'ann' }),
    ),
  };
}

async function rowsOf(messages: AsyncIterable<ArrowMessage>): Promise<Row[]> {
  const pieces: Uint8Array[] = [];
  for await (const { metadata, body } of messages) {
    pieces.push(encapsulateIpcMessage(metadata), Uint8Array.from(body));
  }
  return rows(tableFromIPC(new Uint8Array(await new Blob(pieces as never[]).arrayBuffer())));
}

function rows(table: Table): Row[] {
  return table.toArray().map((row: { toJSON(): Row }) => plain(row.toJSON()) as Row);
}

/** Values without the classes of Arrow. */
function plain(value: unknown): unknown {
  if (value === null || typeof value !== 'object' || value instanceof Date) return value;
  if ('toJSON' in value && typeof value.toJSON === 'function') return plain(value.toJSON());
  if (Array.isArray(value)) return value.map(plain);
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, plain(inner)]));
}
