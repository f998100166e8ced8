import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Int32, Table, tableFromIPC, tableToIPC, Utf8, vectorFromArray } from 'apache-arrow';
import { encapsulateIpcMessage } from './arrow/index.js';
import { type NamespaceExportQuery, planNamespaceFlight, readNamespaceTable } from './namespace-tables.js';
import { parseTicket, type TableRequest } from './requests/index.js';
import { testFilterEngine } from './selection/engine.fixture.js';

const TABLE = new Table({
  path: vectorFromArray(['/a/x', '/a/y'], new Utf8()),
  length: vectorFromArray([1, 2], new Int32()),
});

const queries: NamespaceExportQuery[] = [];
const open = async (query: NamespaceExportQuery): Promise<AsyncIterable<Uint8Array>> => {
  queries.push(query);
  // In a file, the same messages as in a stream follow these bytes.
  return ReadableStream.from([Buffer.from('ARROW1\0\0'), tableToIPC(query.rows ? TABLE : TABLE.slice(0, 0), 'stream')]);
};

async function read(request: TableRequest): Promise<Table> {
  const pieces: Uint8Array[] = [];
  for await (const { metadata, body } of readNamespaceTable({ openExport: open, engine: testFilterEngine }, request)) {
    pieces.push(encapsulateIpcMessage(metadata), body);
  }
  return tableFromIPC(Buffer.concat(pieces));
}

test('planning a Flight for a namespace table reads no rows, and its ticket returns the rows', async () => {
  const path = '/.reserved/tables/files/a';
  const filter = [{ column: 'length', operator: '>', values: ['1'] }] as const;
  const info = await planNamespaceFlight(
    { openExport: open, engine: testFilterEngine },
    { path, columns: ['path'], filter },
    { type: 1, path: [] },
  );
  assert.deepEqual(queries.pop(), { table: 'files', path: '/a', columns: ['path', 'length'], rows: false });
  const rows = await read(parseTicket(info.endpoint[0]?.ticket?.ticket) as TableRequest);
  assert.deepEqual(JSON.parse(JSON.stringify(rows.toArray())), [{ path: '/a/y' }]);
});

test('Flight serves only the four known namespace tables', async () => {
  const request = { path: '/.reserved/tables/users', columns: undefined, filter: [] };
  await assert.rejects(read(request), /The tables in \/\.reserved\/tables are files, directories, blocks, replicas/);
});
