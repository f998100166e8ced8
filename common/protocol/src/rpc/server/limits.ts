import { type Config, clientOptions as options } from '@rfs/base/config';

/** The limits of a server. When a limit on input is reached, the server stops reading. */
export interface RpcLimits {
  /**
   * The longest request in bytes. The server closes the connection when a request is longer (ipc.maximum.data.length).
   */
  readonly maxFrameBytes: number;
  /** The most connections that may wait to be accepted (ipc.server.listen.queue.size). */
  readonly listenBacklog: number;
  /** True when answers are sent at once, without Nagle's algorithm (ipc.server.tcpnodelay). */
  readonly noDelay: boolean;
  /** The most connections with a login. Beyond that, the user who has the most loses the newest one. */
  readonly maxConnections: number;
  /** The most unanswered calls of one connection. */
  readonly maxCallsPerConnection: number;
  /** With so many unanswered calls of one user, each of their connections is read only while it has none. */
  readonly maxCallsPerUser: number;
  /**
   * The most calls of one connection that are handled in one turn of the event loop, so that other connections get
   * their turn.
   */
  readonly maxCallsPerTurn: number;
  /**
   * The calls of one user in a turn, on average. Beyond that, those of their connections that send several calls at a
   * time take turns. It also covers calls that are answered at once, which no limit for unanswered calls can stop.
   */
  readonly maxUserCallsPerTurn: number;
  /** The most bytes of answers that wait because a client does not read them. */
  readonly maxPendingBytes: number;
  /** With more than this of one user, each of their connections gets an answer only when it has read the one before. */
  readonly maxPendingBytesPerUser: number;
  /**
   * Calls that have begun before `maxPendingBytes` was reached are still answered. If another answer is due while more than
   * this many bytes wait, the server closes the connection.
   */
  readonly closeAtPendingBytes: number;
  /** The most bytes of unfinished requests and unread answers of all connections together. */
  readonly maxBufferedBytes: number;
  /** With more connections than this, the server closes idle ones (ipc.client.idlethreshold). */
  readonly idleThreshold: number;
  /** A connection without calls for this long is idle (twice ipc.client.connection.maxidletime). */
  readonly idleMs: number;
  /** A client that reads none of its answers for this long is disconnected. */
  readonly stalledMs: number;
}

export const DEFAULT_RPC_LIMITS: RpcLimits = {
  maxFrameBytes: 64 * 1024 * 1024,
  listenBacklog: 256,
  noDelay: true,
  maxConnections: 20_000,
  maxCallsPerConnection: 4096,
  maxCallsPerUser: Number.POSITIVE_INFINITY,
  maxCallsPerTurn: 2048,
  maxUserCallsPerTurn: Number.POSITIVE_INFINITY,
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
