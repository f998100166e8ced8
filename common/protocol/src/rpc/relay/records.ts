// A relay lets a worker thread own a connection while the main thread serves its calls
// (docs/contributing/threads.md#namenode-workers). The worker handles the socket, TLS, SASL and the framing. For
// each connection that has logged in, the main thread has a `RelayedConnection`, whose socket is the relay. So it
// authorizes, limits and dispatches relayed calls exactly as it does those of its own connections.
import type { CompletedHandshake } from '../handshake/index.js';

/** The types of the records, which all begin with the id of a connection. Other users of the channel begin at 16. */
export const RelayRecord = {
  // To the main thread.
  /** The client has logged in. A `RelayedLogin` is attached. Awaits PROCEED. */
  OPEN: 0,
  /** A frame, without its four bytes of length. */
  FRAME: 1,
  /** A frame that is attached. */
  LARGE_FRAME: 2,
  /** The length of a frame that not every caller may send. Awaits PROCEED. */
  LONG_FRAME_BEGUN: 3,
  /** The client has sent something, so the connection is not idle. */
  ACTIVE: 4,
  /** The changes of `WORKER_STATS`. It has no connection id. */
  STATS: 5,

  // To the worker.
  /** The main thread allows what the worker has asked. Otherwise it sends an error response and ends the connection. */
  PROCEED: 6,
  /** Whole response frames. */
  RESPONSES: 7,
  /** See `FlowControl.privilege`. */
  PRIVILEGED: 8,
  PAUSE: 9,
  RESUME: 10,
  /** Send the remaining responses, then close. */
  END: 11,

  // In both directions.
  /** The number of bytes of frames that have left the relay. */
  ACK: 12,
  CLOSE: 13,
} as const;

/** A sender waits while this many bytes of one connection are not acknowledged, as it would for a full socket buffer. */
export const RELAY_WINDOW_BYTES = 64 << 10;
/** Fewer bytes are not acknowledged, so that a client with one small call at a time needs no additional messages. */
export const RELAY_ACK_BYTES = 4096;

/** The fields of `RpcServerStats` to which a worker adds. The main thread counts connections and relayed calls itself. */
export const WORKER_STATS = [
  'authenticationFailures',
  'authorizationFailures',
  'calls',
  'callsInFlight',
  'connectionsRefused',
  'malformed',
  'receivedBytes',
  'sentBytes',
] as const;

/** A worker's connection that has logged in. */
export interface RelayedLogin extends CompletedHandshake {
  readonly remoteAddress: string;
  readonly remotePort: number;
}
