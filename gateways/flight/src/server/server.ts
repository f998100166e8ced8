import type { Socket } from 'node:net';
import { Metadata, type Server, ServerCredentials } from '@grpc/grpc-js';
import { ByteReader, type Codec, encodeToBytes } from '@rfs/base/bytes';
import type { Clock, Random } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { HttpClient } from '@rfs/client/http';
import { encapsulateIpcMessage } from '../arrow/index.js';
import {
  type CallerAuthSettings,
  callerOf,
  type FlightUser,
  handshakeResponseHeader,
} from '../authentication/index.js';
import { invalidRequestRefusal, toGrpcStatus, truncateStatusDetails } from '../errors.js';
import {
  DatanodeFlightLocator,
  type FlightPlanningContext,
  findTable,
  listFlights,
  planFlight,
  readFilePart,
  readSelectedSchema,
  readTable,
} from '../flights/index.js';
import {
  Action,
  ActionType,
  Criteria,
  FlightData,
  FlightDescriptor,
  FlightInfo,
  Result,
  SchemaResult,
  Ticket,
} from '../generated/flight.js';
import {
  isNamespaceTablePath,
  listNamespaceTables,
  type NamespaceExportOpener,
  type NamespaceTableContext,
  namespaceTableSchema,
  planNamespaceFlight,
  readNamespaceTable,
} from '../namespace-tables.js';
import { FLIGHT_SERVICE, type FlightMethod, WORKER_RSS_TRAILER } from '../proxy/index.js';
import { parseFlightDescriptor, parseTicket, toAbsolutePath } from '../requests/index.js';
import { FilterEngine } from '../selection/index.js';
import type { UserDfsClient } from '../tables/index.js';
import { writeUploadedTable } from '../writing/index.js';
import { listActions, runAction } from './actions.js';
import { createGrpcServer, type GrpcCall, type GrpcMethod } from './grpc.js';

/** The file system as a user sees it. */
interface Access {
  readonly files: UserDfsClient;
  readonly openExport: NamespaceExportOpener;
}

type Context = FlightPlanningContext & NamespaceTableContext;

export interface FlightServerOptions {
  /** `release` must be called when the request has ended. */
  readonly acquire: (user: FlightUser) => Access & { readonly release: () => void };
  readonly callers: CallerAuthSettings;
  /** Queries datanodes for their Flight ports. */
  readonly http: HttpClient;
  /** An empty directory that only this server uses. */
  readonly scratchDirectory: string;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

const NO_MESSAGES: readonly Buffer[] = [];

/** Serves Arrow Flight requests. It runs in a worker process, to which `FlightProxy` sends one request at a time. */
export class FlightServer {
  private readonly options: FlightServerOptions;
  private readonly locations: DatanodeFlightLocator;
  private readonly engine: FilterEngine;
  private readonly server: Server;

  constructor(options: FlightServerOptions) {
    this.options = options;
    this.locations = new DatanodeFlightLocator(options.clock, options.http);
    this.engine = new FilterEngine(options.scratchDirectory);
    const methods: Readonly<Record<FlightMethod, GrpcMethod>> = {
      Handshake: (call) => this.handshake(call),
      ListFlights: (call) => this.asUser(call, (context) => this.list(call, context)),
      GetFlightInfo: (call) => this.asUser(call, (context) => this.plan(call, context)),
      GetSchema: (call) => this.asUser(call, (context) => readSchema(call, context)),
      DoGet: (call) => this.asUser(call, (context) => readRows(call, context)),
      DoPut: (call) => this.asUser(call, (context) => this.put(call, context)),
      DoAction: (call) => this.asUser(call, (context) => act(call, context)),
      ListActions: async function* () {
        for (const action of listActions()) yield encodeToBytes(ActionType, action);
      },
    };
    this.server = createGrpcServer(FLIGHT_SERVICE, methods, (error, path) => {
      const { code, details, expected } = toGrpcStatus(error);
      if (!expected) options.log.error('a Flight request failed', { path, error });
      return { code, details: truncateStatusDetails(details) };
    });
  }

  /** Serves the connection to the proxy. */
  accept(socket: Socket): void {
    this.server.createConnectionInjector(ServerCredentials.createInsecure()).injectConnection(socket);
  }

  close(): void {
    this.server.forceShutdown();
  }

  private async *handshake({ stream, headers, requests }: GrpcCall): AsyncGenerator<Buffer, void> {
    const authorization = handshakeResponseHeader(headers, this.options.callers);
    stream.sendMetadata(Metadata.fromHttp2Headers({ authorization }));
    for await (const _ of requests);
    yield* NO_MESSAGES;
  }

  private async *asUser(
    { headers, trailers }: GrpcCall,
    respond: (context: Context) => AsyncIterable<Buffer>,
  ): AsyncGenerator<Buffer, void> {
    const { release, ...access } = this.options.acquire(callerOf(headers, this.options.callers));
    try {
      yield* respond({ ...access, locations: this.locations, engine: this.engine });
    } finally {
      trailers.set(WORKER_RSS_TRAILER, String(process.memoryUsage.rss()));
      release();
    }
  }

  private async *list(call: GrpcCall, context: Context): AsyncGenerator<Buffer, void> {
    const { expression } = await requestOf(call, Criteria);
    const directory = toAbsolutePath(new TextDecoder().decode(expression));
    const skipped = (path: string, error: unknown): void =>
      this.options.log.info('a table cannot be listed', { path, reason: toGrpcStatus(error).details });
    const flights = isNamespaceTablePath(directory)
      ? listNamespaceTables(context)
      : listFlights(context, directory, skipped);
    for await (const flight of flights) yield encodeToBytes(FlightInfo, flight);
  }

  private async *plan(call: GrpcCall, context: Context): AsyncGenerator<Buffer, void> {
    const descriptor = await requestOf(call, FlightDescriptor);
    const request = parseFlightDescriptor(descriptor);
    const info = isNamespaceTablePath(request.path)
      ? await planNamespaceFlight(context, request, descriptor)
      : await planFlight(context, request, descriptor);
    yield encodeToBytes(FlightInfo, info);
  }

  private async *put({ requests }: GrpcCall, { files }: Context): AsyncGenerator<Buffer, void> {
    await writeUploadedTable(files, this.options.random, decodedAll(requests));
    yield* NO_MESSAGES;
  }
}

async function* readSchema(call: GrpcCall, context: Context): AsyncGenerator<Buffer, void> {
  const request = parseFlightDescriptor(await requestOf(call, FlightDescriptor));
  if (isNamespaceTablePath(request.path)) {
    yield encodeToBytes(SchemaResult, { schema: await namespaceTableSchema(context, request) });
    return;
  }
  const { first } = await findTable(context, request);
  yield encodeToBytes(SchemaResult, {
    schema: encapsulateIpcMessage(await readSelectedSchema(context, first, request)),
  });
}

async function* readRows(call: GrpcCall, context: Context): AsyncGenerator<Buffer, void> {
  const { ticket } = await requestOf(call, Ticket);
  const request = parseTicket(ticket);
  let messages: ReturnType<typeof readFilePart>;
  if ('file' in request) messages = readFilePart(context, request);
  else if (isNamespaceTablePath(request.path)) messages = readNamespaceTable(context, request);
  else messages = readTable(context, request);
  for await (const { data } of messages) yield data;
}

async function* act(call: GrpcCall, { files }: Context): AsyncGenerator<Buffer, void> {
  yield encodeToBytes(Result, { body: await runAction(files, await requestOf(call, Action)) });
}

async function* decodedAll(requests: GrpcCall['requests']): AsyncGenerator<FlightData, void> {
  for await (const bytes of requests) yield decoded(FlightData, bytes);
}

/** The only message of the client. */
async function requestOf<T>({ requests }: GrpcCall, codec: Codec<T>): Promise<T> {
  const { done, value } = await requests.next();
  if (done) throw invalidRequestRefusal('The request has no message');
  return decoded(codec, value);
}

function decoded<T>(codec: Codec<T>, bytes: Uint8Array): T {
  try {
    return codec.decode(new ByteReader(bytes), bytes.length);
  } catch (error) {
    throw invalidRequestRefusal(`The request cannot be read: ${(error as Error).message}`);
  }
}
