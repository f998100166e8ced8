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

const watched = new Set<Socket>();
const tuned = new WeakSet<Socket>();
const checks = new PeriodicTask(unrefClock, CHECK_INTERVAL_MS, () => {
  for (const socket of watched) check(socket);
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
  watched.add(socket);
  socket.once('close', () => watched.delete(socket));
  checks.start();
  return socket;
}

/** One unanswered packet proves nothing: a probe of a zero window may follow a long pause, and still be in flight. */
export function isTcpPeerDead({ silentMs, unanswered }: TcpPeerInfo): boolean {
  return silentMs >= DEAD_AFTER_MS && unanswered >= 2;
}

function check(socket: Socket): void {
  // PERF: short connections never get here, and short commands never load the native module.
  const isNew = !tuned.has(socket);
  if (isNew) tuned.add(socket.setKeepAlive(true, KEEP_ALIVE_IDLE_MS));
  const tcp = loadTcpSystemCalls();
  const descriptor = socketDescriptorOf(socket);
  const state = tcp?.stateOf(descriptor);
  if (tcp === undefined || state === undefined) {
    watched.delete(socket);
  } else if (isTcpPeerDead(state)) {
    const error = new Error(`the peer has not responded for ${Math.round(state.silentMs / 1000)} s`);
    socket.destroy(Object.assign(error, { code: 'ETIMEDOUT' }));
  } else if (isNew) {
    tcp.tune(descriptor, KEEP_ALIVE_PROBES, MAX_BACKOFF_MS);
  }
}
