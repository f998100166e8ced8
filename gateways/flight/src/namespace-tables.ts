import { isPathWithin } from '@rfs/base/text';
import { type ArrowMessage, encapsulateIpcMessage, readArrowSequentially } from './arrow/index.js';
import { invalidRequestRefusal } from './errors.js';
import { DescriptorType, type FlightDescriptor, type FlightInfo } from './generated/flight.js';
import { encodeFlightCommand, type TableRequest } from './requests/index.js';
import { type FilterEngine, neededColumns, RowSelector } from './selection/index.js';

/**
 * Paths below this one are tables of the namespace. HDFS reserves such names, so there is no real directory.
 * `/.reserved/tables/files/data` describes the files at and below `/data`.
 */
const DIRECTORY = '/.reserved/tables';
const NAMES = ['files', 'directories', 'blocks', 'replicas'];

/** What to export from the namespace; see the namenode's `/api/v1/export`. */
export interface NamespaceExportQuery {
  readonly table: string;
  readonly path: string;
  readonly columns: readonly string[] | undefined;
  /** False: only the schema is wanted. */
  readonly rows: boolean;
}

/** Opens an export in Arrow's file format, as one user sees it. */
export type NamespaceExportOpener = (query: NamespaceExportQuery) => Promise<AsyncIterable<Uint8Array>>;

export interface NamespaceTableContext {
  readonly openExport: NamespaceExportOpener;
  readonly engine: FilterEngine;
}

export function isNamespaceTablePath(path: string): boolean {
  return isPathWithin(path, DIRECTORY);
}

/** The rows of a namespace table, all from one state of the namespace. The first message is the schema. */
export async function* readNamespaceTable(
  { openExport, engine }: NamespaceTableContext,
  request: TableRequest,
  rows = true,
): AsyncGenerator<ArrowMessage, void> {
  const [table = '', ...names] = request.path.slice(DIRECTORY.length + 1).split('/');
  if (!NAMES.includes(table)) throw invalidRequestRefusal(`The tables in ${DIRECTORY} are ${NAMES.join(', ')}`);
  const messages = readArrowSequentially(
    await openExport({ table, path: `/${names.join('/')}`, columns: neededColumns(request), rows }),
  );
  try {
    const { value: schema } = await messages.next();
    if (schema?.kind !== 'schema') throw invalidRequestRefusal(`${request.path} has no schema`);
    const selector = await RowSelector.create(schema, [], request, engine);
    yield selector.schemaMessage;
    yield* selector.select(schema, messages, []);
  } finally {
    await messages.return();
  }
}

export async function namespaceTableSchema(context: NamespaceTableContext, request: TableRequest): Promise<Uint8Array> {
  for await (const { metadata } of readNamespaceTable(context, request, false)) return encapsulateIpcMessage(metadata);
  throw invalidRequestRefusal(`${request.path} has no schema`);
}

/** Describes a table of the namespace. It is read in one stream, from the server that received the request. */
export async function planNamespaceFlight(
  context: NamespaceTableContext,
  request: TableRequest,
  descriptor: FlightDescriptor,
): Promise<FlightInfo> {
  const schema = await namespaceTableSchema(context, request);
  const endpoint = [{ ticket: { ticket: encodeFlightCommand(request) }, location: [] }];
  return { schema, flight_descriptor: descriptor, endpoint, total_records: -1, total_bytes: -1 };
}

export async function* listNamespaceTables(context: NamespaceTableContext): AsyncGenerator<FlightInfo, void> {
  for (const name of NAMES) {
    const path = `${DIRECTORY}/${name}`;
    const descriptor = { type: DescriptorType.PATH, path: path.slice(1).split('/') };
    yield await planNamespaceFlight(context, { path, columns: undefined, filter: [] }, descriptor);
  }
}
