import type { Socket } from 'node:net';
import { PeriodicTask } from '../env/index.js';
import { loadTcpSystemCalls, type TcpPeerInfo, unrefClock } from '../system/index.js';
import { socketDescriptorOf } from './socket-handles.js';

/** An idle connection sends a keep-alive probe after this long, so no firewall sees it idle for longer. */
const KEEP_ALIVE_IDLE_MS = 5000;
/** A peer is dead when its kernel has acknowledged nothing for this long. The next check closes the connection. */
const DEAD_AFTER_MS = 20_000;
const CHECK_INTERVAL_MS = 5000;
/** Node.js sends 10 probes, one each second. With this many, a check decides before the kernel gives up. */
const KEEP_ALIVE_PROBES = 30;
/** Without a limit, the pause between retransmissions or between probes of a zero window grows to two minutes. */
const MAX_BACKOFF_MS = 4000;

/** What the checks need of a connection. */
export interface WatchedConnection {
  readonly descriptor: number;
  /** Sends a probe each second after the connection has been idle for `idleMs`. */
  keepAlive(idleMs: number): void;
  fail(error: Error): void;
}

const watched = new Set<WatchedConnection>();
const tuned = new WeakSet<WatchedConnection>();
const checks = new PeriodicTask(unrefClock, CHECK_INTERVAL_MS, () => {
  for (const connection of watched) check(connection);
  if (watched.size === 0) checks.stop();
});

/**
 * Destroys a connected socket with ETIMEDOUT within 25 s after its peer's host has stopped responding. A process that is
 * slow or paused is not dead, because its kernel still responds.
 *
 * Keep-alive covers idle connections. It does not run while data is unacknowledged, and TCP_USER_TIMEOUT would also end
 * the connection to a paused peer with a zero window. So the kernel's state of each connection is checked periodically.
 * Where {@link loadTcpSystemCalls} is not available, only keep-alive applies.
 */
export function destroyOnDeadPeer<S extends Socket>(socket: S): S {
  return socket.once('close', watchForDeadPeer(new WatchedSocket(socket)));
}

/** Like {@link destroyOnDeadPeer}, for any connection. Returns a function that must be called when it closes. */
export function watchForDeadPeer(connection: WatchedConnection): () => void {
  watched.add(connection);
  checks.start();
  return () => void watched.delete(connection);
}

class WatchedSocket implements WatchedConnection {
  private readonly socket: Socket;

  constructor(socket: Socket) {
    this.socket = socket;
  }

  get descriptor(): number {
    return socketDescriptorOf(this.socket);
  }

  keepAlive(idleMs: number): void {
    this.socket.setKeepAlive(true, idleMs);
  }

  fail(error: Error): void {
    this.socket.destroy(error);
  }
}

/** One unanswered packet proves nothing: a probe of a zero window may follow a long pause, and still be in flight. */
export function isTcpPeerDead({ silentMs, unanswered }: TcpPeerInfo): boolean {
  return silentMs >= DEAD_AFTER_MS && unanswered >= 2;
}

function check(connection: WatchedConnection): void {
  // PERF: short connections never get here, and short commands never load the native module.
  const isNew = !tuned.has(connection);
  tuned.add(connection);
  if (isNew) connection.keepAlive(KEEP_ALIVE_IDLE_MS);
  const tcp = loadTcpSystemCalls();
  const { descriptor } = connection;
  const state = tcp?.stateOf(descriptor);
  if (tcp === undefined || state === undefined) {
    watched.delete(connection);
  } else if (isTcpPeerDead(state)) {
    const error = new Error(`the peer has not responded for ${Math.round(state.silentMs / 1000)} s`);
    connection.fail(Object.assign(error, { code: 'ETIMEDOUT' }));
  } else if (isNew) {
    tcp.tune(descriptor, KEEP_ALIVE_PROBES, MAX_BACKOFF_MS);
  }
}
