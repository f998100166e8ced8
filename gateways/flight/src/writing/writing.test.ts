import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { Dictionary, Int32, Table, tableFromIPC, tableToIPC, Utf8, vectorFromArray } from 'apache-arrow';
import { readParquet } from 'parquet-wasm';
import { readIpcMessages } from '../arrow/index.js';
import { MemoryByteSource } from '../byte-source.js';
import type { FlightData } from '../generated/flight.js';
import { InMemoryDfsClient } from '../tables/in-memory-dfs-client.fixture.js';
import { readIncomingMessages } from './incoming-messages.js';
import { writeUploadedTable } from './index.js';
import { encodeParquetFile } from './parquet-file.js';

const TABLE = tableOf(['a', 'b', 'a', null], 'x');

for (const path of ['/t.parquet', '/t.arrow']) {
  test(`${path}: the written file has the rows that were sent, and replaces the one before`, async () => {
    const files = new InMemoryDfsClient({ [path]: new Uint8Array(3) });
    await writeUploadedTable(files, seededRandom(1), sent(path, TABLE));
    assert.deepEqual([...files.contents.keys()], [path]);
    const file = files.contents.get(path)!;
    const stored = path.endsWith('.arrow') ? file : readParquet(file).intoIPCStream();
    assert.deepEqual(rowsOf(tableFromIPC(stored)), rowsOf(TABLE));
  });

  test(`${path}: nothing is left of a stream that fails`, async () => {
    const files = new InMemoryDfsClient({ [path]: new Uint8Array(3) });
    const failing = async function* (): AsyncGenerator<FlightData, void> {
      yield* sent(path, TABLE);
      throw new Error('the client has gone');
    };
    await assert.rejects(writeUploadedTable(files, seededRandom(1), failing()), /the client has gone/);
    assert.deepEqual(files.contents, new Map([[path, new Uint8Array(3)]]));
  });
}

test('only an Arrow file can have no record batch', async () => {
  const files = new InMemoryDfsClient({});
  const schemaOf = async function* (path: string): AsyncGenerator<FlightData, void> {
    for await (const data of sent(path, TABLE)) {
      yield data;
      return;
    }
  };
  await writeUploadedTable(files, seededRandom(1), schemaOf('/t.arrow'));
  assert.equal(tableFromIPC(files.contents.get('/t.arrow')).numRows, 0);
  const parquet = writeUploadedTable(files, seededRandom(1), schemaOf('/t.parquet'));
  await assert.rejects(parquet, { name: 'FlightRefusal', message: /at least one record batch/ });
  assert.deepEqual([...files.contents.keys()], ['/t.arrow']);
});

test('only a Parquet file can have a new dictionary for a later record batch', async () => {
  const files = new InMemoryDfsClient({});
  const both = async function* (path: string): AsyncGenerator<FlightData, void> {
    yield* sent(path, TABLE);
    let isSchema = true;
    for await (const data of sent(path, tableOf(['c', 'd', 'd', 'c'], 'y'))) {
      if (!isSchema) yield data;
      isSchema = false;
    }
  };
  await assert.rejects(writeUploadedTable(files, seededRandom(1), both('/t.arrow')), /cannot have a new dictionary/);
  await writeUploadedTable(files, seededRandom(1), both('/t.parquet'));
  const rows = rowsOf(tableFromIPC(readParquet(files.contents.get('/t.parquet')!).intoIPCStream()));
  assert.deepEqual(
    rows.map((row) => (row as { kind: unknown }).kind),
    ['a', 'b', 'a', null, 'c', 'd', 'd', 'c'],
  );
});

test('a Parquet file above the size limit is refused', async () => {
  const sizeOf = async (maxFileBytes?: number): Promise<number> => {
    const messages = sent('/t.parquet', TABLE);
    const incoming = readIncomingMessages((await messages.next()).value!, messages);
    let bytes = 0;
    for await (const chunk of encodeParquetFile(incoming, maxFileBytes)) bytes += chunk.length;
    return bytes;
  };
  const bytes = await sizeOf();
  assert.equal(await sizeOf(bytes), bytes);
  await assert.rejects(sizeOf(bytes - 1), { name: 'FlightRefusal', message: /limited to 4 GiB/ });
});

test('an upload that is not a valid table is refused', async () => {
  const files = new InMemoryDfsClient({ '/directory.arrow/x': new Uint8Array(1) });
  const refusals: readonly [AsyncIterable<FlightData>, RegExp][] = [
    [sent('/t.txt', TABLE), /must end in/],
    [sent('/directory.arrow', TABLE), /is a directory/],
    [some([]), /no data/],
    [some([{ data_header: new Uint8Array(8) }]), /descriptor/],
    [
      some([{ flight_descriptor: { type: 1, path: ['t.arrow'] }, data_header: new Uint8Array(8).fill(7) }]),
      /Arrow data/,
    ],
    [some([{ flight_descriptor: { type: 1, path: ['t.arrow'] } }]), /must be the schema/],
  ];
  for (const [messages, message] of refusals) {
    await assert.rejects(writeUploadedTable(files, seededRandom(1), messages), { name: 'FlightRefusal', message });
  }
  assert.equal(files.contents.size, 1);
});

function tableOf(kinds: readonly (string | null)[], text: string): Table {
  return new Table({
    id: vectorFromArray([1, 2, 3, 4], new Int32()),
    text: vectorFromArray([text, null, '', 'é'], new Utf8()),
    kind: vectorFromArray(kinds, new Dictionary(new Utf8(), new Int32(), 7)),
  });
}

/** The messages with which a client writes the table. */
async function* sent(path: string, table: Table): AsyncGenerator<FlightData, void> {
  const descriptor = { type: 1, path: path.slice(1).split('/') } as const;
  for await (const { kind, metadata, body } of readIpcMessages(new MemoryByteSource(tableToIPC(table, 'stream')))) {
    const data = { data_header: metadata, data_body: body };
    yield kind === 'schema' ? { ...data, flight_descriptor: descriptor } : data;
  }
}

async function* some(messages: readonly FlightData[]): AsyncGenerator<FlightData, void> {
  yield* messages;
}

function rowsOf(table: Table): unknown[] {
  return table.toArray().map((row: { toJSON(): object }) => ({ ...row.toJSON() }));
}
