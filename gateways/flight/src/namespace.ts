import { type ArrowMessage, encapsulated, readStream } from './arrow/index.js';
import { invalid } from './errors.js';
import { DescriptorType, type FlightDescriptor, type FlightInfo } from './generated/flight.js';
import { type TableRequest, writeCommand } from './requests/index.js';
import { type FilterEngine, neededColumns, Selector } from './selection/index.js';

/**
 * Paths below this one are tables of the namespace. HDFS reserves such names, so there is no real directory.
 * `/.reserved/tables/files/data` describes the files at and below `/data`.
 */
const DIRECTORY = '/.reserved/tables';
const NAMES = ['files', 'directories', 'blocks', 'replicas'];

/** What to export from the namespace; see the namenode's `/api/v1/export`. */
export interface ExportWish {
  readonly table: string;
  readonly path: string;
  readonly columns: readonly string[] | undefined;
  /** False: only the schema is wanted. */
  readonly rows: boolean;
}

/** Opens an export in Arrow's file format, as one user sees it. */
export type OpenExport = (wish: ExportWish) => Promise<AsyncIterable<Uint8Array>>;

export interface NamespaceContext {
  readonly openExport: OpenExport;
  readonly engine: FilterEngine;
}

export function isNamespace(path: string): boolean {
  return path === DIRECTORY || path.startsWith(`${DIRECTORY}/`);
}

/** The rows of a namespace table, all from one state of the namespace. The first message is the schema. */
export async function* readNamespace(
  { openExport, engine }: NamespaceContext,
  request: TableRequest,
  rows = true,
): AsyncGenerator<ArrowMessage, void> {
  const [table = '', ...names] = request.path.slice(DIRECTORY.length + 1).split('/');
  if (!NAMES.includes(table)) throw invalid(`The tables in ${DIRECTORY} are ${NAMES.join(', ')}`);
  const messages = readStream(
    await openExport({ table, path: `/${names.join('/')}`, columns: neededColumns(request), rows }),
  );
  try {
    const { value: schema } = await messages.next();
    if (schema?.kind !== 'schema') throw invalid(`${request.path} has no schema`);
    const selector = await Selector.create(schema, [], request, engine);
    yield selector.schemaMessage;
    yield* selector.select(schema, messages, []);
  } finally {
    await messages.return();
  }
}

export async function namespaceSchema(context: NamespaceContext, request: TableRequest): Promise<Uint8Array> {
  for await (const { metadata } of readNamespace(context, request, false)) return encapsulated(metadata);
  throw invalid(`${request.path} has no schema`);
}

/** Describes a table of the namespace. It is read in one stream, from the server that received the request. */
export async function planNamespace(
  context: NamespaceContext,
  request: TableRequest,
  descriptor: FlightDescriptor,
): Promise<FlightInfo> {
  const schema = await namespaceSchema(context, request);
  const endpoint = [{ ticket: { ticket: writeCommand(request) }, location: [] }];
  return { schema, flight_descriptor: descriptor, endpoint, total_records: -1, total_bytes: -1 };
}

export async function* listNamespace(context: NamespaceContext): AsyncGenerator<FlightInfo, void> {
  for (const name of NAMES) {
    const path = `${DIRECTORY}/${name}`;
    const descriptor = { type: DescriptorType.PATH, path: path.slice(1).split('/') };
    yield await planNamespace(context, { path, columns: undefined, filter: [] }, descriptor);
  }
}
