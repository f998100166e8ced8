import { type Config, clientOptions as options } from '@rfs/base/config';
import { LISTEN_BACKLOG } from '@rfs/base/network';

/** The limits of a server. When a limit on input is reached, the server stops reading. */
export interface RpcLimits {
  /**
   * The longest request in bytes. The server closes the connection when a request is longer (ipc.maximum.data.length).
   */
  readonly maxFrameBytes: number;
  /** The maximum number of connections that may wait to be accepted (ipc.server.listen.queue.size). */
  readonly listenBacklog: number;
  /** True if responses are sent immediately, without Nagle's algorithm (ipc.server.tcpnodelay). */
  readonly noDelay: boolean;
  /**
   * The maximum number of authenticated connections. Beyond it, the newest connection of the user with the most
   * connections is closed.
   */
  readonly maxConnections: number;
  /** The maximum number of pending calls of one connection. */
  readonly maxCallsPerConnection: number;
  /**
   * When a user has this many pending calls, each of that user's connections is read only while it has no pending call.
   */
  readonly maxCallsPerUser: number;
  /**
   * The maximum number of calls of one connection that are handled in one event-loop iteration, so that other
   * connections are not starved.
   */
  readonly maxCallsPerIteration: number;
  /**
   * The average number of calls of one user per event-loop iteration. Beyond it, the user's pipelining connections are
   * served round-robin. This also limits calls that complete immediately, which the limits on pending calls do not
   * affect.
   */
  readonly maxUserCallsPerIteration: number;
  /** The maximum number of response bytes that are buffered because a client does not read them. */
  readonly maxPendingBytes: number;
  /**
   * When a user has more unread bytes than this, each of that user's connections gets a response only after it has read
   * the previous one.
   */
  readonly maxPendingBytesPerUser: number;
  /**
   * Calls that began before `maxPendingBytes` was reached still get their response. If another response is due while
   * more than this many bytes are buffered, the server closes the connection.
   */
  readonly closeAtPendingBytes: number;
  /** The maximum number of bytes of unfinished requests and unread responses of all connections together. */
  readonly maxBufferedBytes: number;
  /** With more connections than this, the server closes idle ones (ipc.client.idlethreshold). */
  readonly idleThreshold: number;
  /** A connection without calls for this long is idle (twice ipc.client.connection.maxidletime). */
  readonly idleMs: number;
  /** A client that reads none of its responses for this long is disconnected. */
  readonly stalledMs: number;
}

export const DEFAULT_RPC_LIMITS: RpcLimits = {
  maxFrameBytes: 64 * 1024 * 1024,
  listenBacklog: LISTEN_BACKLOG,
  noDelay: true,
  maxConnections: 20_000,
  maxCallsPerConnection: 4096,
  maxCallsPerUser: Number.POSITIVE_INFINITY,
  maxCallsPerIteration: 2048,
  maxUserCallsPerIteration: Number.POSITIVE_INFINITY,
  maxPendingBytes: 8 * 1024 * 1024,
  maxPendingBytesPerUser: Number.POSITIVE_INFINITY,
  closeAtPendingBytes: 256 * 1024 * 1024,
  maxBufferedBytes: 1024 * 1024 * 1024,
  idleThreshold: 4000,
  idleMs: 20_000,
  stalledMs: 120_000,
};

/** The limits of a daemon's RPC port, from its configuration. */
export function rpcLimitsFrom(config: Config): Partial<RpcLimits> {
  const maxConnections = config.get(options.rpcMaximumConnections);
  return {
    maxFrameBytes: config.get(options.rpcMaximumRequestBytes),
    maxCallsPerConnection: config.get(options.rpcCallsPerConnection),
    listenBacklog: config.get(options.rpcListenBacklog),
    noDelay: config.get(options.rpcNoDelay),
    idleMs: 2 * config.get(options.rpcMaximumIdleMs),
    ...(maxConnections === 0 ? {} : { maxConnections }),
  };
}
