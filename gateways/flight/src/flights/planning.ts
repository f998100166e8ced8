import type { LocatedBlockProto } from '@rfs/protocol/messages';
import { encapsulateIpcMessage, recordBatchOffsets } from '../arrow/index.js';
import type { FlightDescriptor, FlightEndpoint, FlightInfo, Location } from '../generated/flight.js';
import { rowGroupOffsets } from '../parquet/index.js';
import { encodeTicket, type FilePartRequest, type TableRequest } from '../requests/index.js';
import { formatFromExtension, type TableFile, type UserDfsClient } from '../tables/index.js';
import type { DatanodeFlightLocator } from './locations.js';
import { addPathToError, findTable, openFileVersion, readSelectedSchema, type TableReadContext } from './reading.js';

export interface FlightPlanningContext extends TableReadContext {
  readonly locations: DatanodeFlightLocator;
}

/** The number of files that are planned concurrently. */
const TOGETHER = 16;

/**
 * Describes a table and where to read it. Each file is an endpoint. A file with several blocks has one for each block:
 * the row groups or record batches that begin there. The locations are the datanodes with the block.
 */
export async function planFlight(
  context: FlightPlanningContext,
  request: TableRequest,
  descriptor: FlightDescriptor,
): Promise<FlightInfo> {
  const { first, wanted } = await findTable(context, request);
  const schema = encapsulateIpcMessage(await readSelectedSchema(context, first, request));
  const selection = { columns: request.columns, filter: request.filter, schemaFile: first };
  const endpoint: FlightEndpoint[] = [];
  for (let at = 0; at < wanted.length; at += TOGETHER) {
    const some = wanted.slice(at, at + TOGETHER);
    for (const planned of await Promise.all(some.map((file) => endpointsOf(context, file, selection)))) {
      for (const each of planned) endpoint.push(each);
    }
  }
  spread(endpoint);
  const total = wanted.reduce((sum, { lengthBytes }) => sum + lengthBytes, 0);
  return { schema, flight_descriptor: descriptor, endpoint, total_records: -1, total_bytes: total };
}

/**
 * Balances reads across datanodes. Most clients read from the first location, so each endpoint's locations are sorted
 * by how often they came first in earlier endpoints.
 */
function spread(endpoints: readonly FlightEndpoint[]): void {
  const uses = new Map<string, number>();
  const usesOf = ({ uri = '' }: Location): number => uses.get(uri) ?? 0;
  for (const { location } of endpoints) {
    location.sort((a, b) => usesOf(a) - usesOf(b));
    const [first] = location;
    if (first?.uri !== undefined) uses.set(first.uri, usesOf(first) + 1);
  }
}

async function endpointsOf(
  { files, locations }: FlightPlanningContext,
  file: TableFile,
  selection: Omit<FilePartRequest, 'file' | 'range' | 'partitions'>,
): Promise<readonly FlightEndpoint[]> {
  const { blocks } = await files.blockLocations(file.path, 0, file.lengthBytes);
  // A file with an unknown extension is opened, so that a table with other data is refused before it is read.
  const ranges =
    blocks.length > 1 || formatFromExtension(file.path) === undefined
      ? await rangesOf(files, file, blocks).catch((error) => Promise.reject(addPathToError(file, error)))
      : [{ block: blocks[0], range: undefined }];
  return Promise.all(
    ranges.map(async ({ block, range }) => {
      const ticket = encodeTicket({ ...selection, file, range, partitions: file.partitions });
      const uris = await locations.of(block?.locs ?? []);
      return { ticket: { ticket }, location: uris.map((uri) => ({ uri })) };
    }),
  );
}

interface BlockRange {
  readonly block: LocatedBlockProto | undefined;
  readonly range: FilePartRequest['range'];
}

/** Divides a file at the row groups or record batches that are the first ones to begin in a block. */
async function rangesOf(
  files: UserDfsClient,
  file: TableFile,
  blocks: readonly LocatedBlockProto[],
): Promise<readonly BlockRange[]> {
  const { stored, format } = await openFileVersion(files, file);
  const starts = await (format === 'arrow' ? recordBatchOffsets(stored) : rowGroupOffsets(stored));
  const ranges: BlockRange[] = [];
  let from = 0;
  for (const [index, block] of blocks.entries()) {
    const end = blocks[index + 1]?.offset ?? Number.POSITIVE_INFINITY;
    let to = from;
    while (to < starts.length && starts[to]! < end) to++;
    if (to > from) ranges.push({ block, range: { from, to } });
    from = to;
  }
  return ranges.length > 0 ? ranges : [{ block: blocks[0], range: undefined }];
}
