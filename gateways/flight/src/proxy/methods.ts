export const FLIGHT_SERVICE = 'arrow.flight.protocol.FlightService';

/** The limit on a message of a client, which is gRPC's default. A method may raise it for all messages but the first. */
export const MAX_MESSAGE_BYTES = 4 << 20;
/** gRPC needs a whole message in memory, and a record batch is one message. */
export const MAX_BATCH_BYTES = 256 << 20;

/**
 * The methods that are served. The first message of an `upload` names its file, which the worker creates before it reads
 * record batches. Only an upload may extend its deadline by sending data.
 */
export const FLIGHT_METHODS = {
  Handshake: 'request',
  ListFlights: 'request',
  GetFlightInfo: 'request',
  GetSchema: 'request',
  DoGet: 'request',
  DoPut: 'upload',
  DoAction: 'request',
  ListActions: 'request',
} as const;

export type FlightMethod = keyof typeof FLIGHT_METHODS;

/** The kind of the method with this HTTP/2 path; undefined if it is not served. */
export function methodKindOf(path: string | undefined): 'request' | 'upload' | undefined {
  return Object.entries(FLIGHT_METHODS).find(([name]) => path === `/${FLIGHT_SERVICE}/${name}`)?.[1];
}
