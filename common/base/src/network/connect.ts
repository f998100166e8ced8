import net from 'node:net';
import { networkInterfaces } from 'node:os';
import tls from 'node:tls';
import { type Address, isIpAddress, stripIpv4MappedPrefix } from '../address/index.js';
import type { Clock, Timer } from '../env/index.js';
import { unrefClock } from '../system/index.js';
import { destroyOnDeadPeer } from './dead-peers.js';
import { dnsCache } from './resolver.js';

export interface ConnectOptions extends Address {
  /** The source address. Only addresses of its family are tried. By default the system chooses one. */
  readonly localAddress?: string | undefined;
  /** If the name and this machine both have an IPv4 address, IPv6 is not tried, even when IPv4 fails. */
  readonly avoidsIpv6?: boolean | undefined;
  /** The time limit for the TCP and TLS handshakes. It starts when the name has been resolved. */
  readonly timeoutMs?: number | undefined;
  /** If set, the TLS handshake has this time limit of its own, and `timeoutMs` applies only to the TCP handshake. */
  readonly handshakeTimeoutMs?: number | undefined;
  /** Measures the time limits. */
  readonly clock?: Clock;
  readonly allowHalfOpen?: boolean;
  readonly onread?: net.OnReadOpts;
}

/** The default of ipc.client.connect.timeout. */
const CONNECT_TIMEOUT_MS = 20_000;
/**
 * The time for each address but the last. Node.js abandons an attempt when it starts the next one, so the 250 ms of
 * RFC 8305 would fail on links with a longer round trip. See also {@link trackSlowness}.
 */
const ATTEMPT_MS = 1000;

/**
 * Opens a TCP connection. The name is resolved through the cache, its addresses are tried in turn, and the connection
 * is destroyed when its peer is dead. Failures are `error` events whose message names the cause.
 */
export function connectTcp(options: ConnectOptions): net.Socket {
  return open(options, 'connect', net.connect);
}

/** Like {@link connectTcp}, with TLS. The host's name is sent for SNI unless `secure` has a `servername`. */
export function connectTls(options: ConnectOptions, secure: tls.ConnectionOptions): tls.TLSSocket {
  const serverName = isIpAddress(options.host) ? {} : { servername: options.host };
  return open(options, 'secureConnect', (tcp) => tls.connect({ ...serverName, ...secure, ...tcp }));
}

/** A socket for a library that calls `connect(port, host)` or `connect(path)` itself. TCP works as in {@link connectTcp}. */
export function unconnectedSocket(): net.Socket {
  const socket = new net.Socket();
  const connect = socket.connect.bind(socket);
  return Object.assign(socket, {
    connect: (port: number | string, host?: string) =>
      host === undefined ? connect(String(port)) : open({ host, port: Number(port) }, 'connect', connect),
  });
}

/** The error of a connection attempt that has exceeded its time limit. */
export function connectTimeoutError(limitMs: number): Error {
  return new Error(`could not connect within ${limitMs} ms`);
}

function open<Socket extends net.Socket>(
  {
    timeoutMs = CONNECT_TIMEOUT_MS,
    handshakeTimeoutMs,
    clock = unrefClock,
    localAddress,
    avoidsIpv6,
    ...options
  }: ConnectOptions,
  readyEvent: 'connect' | 'secureConnect',
  connect: (options: net.TcpNetConnectOpts) => Socket,
): Socket {
  const { host } = options;
  const isSlow = dnsCache.isSlow(host);
  const attemptMs = isSlow ? Math.max(ATTEMPT_MS, Math.ceil(timeoutMs)) : ATTEMPT_MS;
  let timer: Timer | undefined;
  const startTimer = (limitMs: number): void => {
    timer?.cancel();
    timer = clock.setTimer(limitMs, () => socket.destroy(connectTimeoutError(limitMs)));
  };
  const lookup: net.LookupFunction = (_host, { all }, done) => {
    candidates(host, localAddress, avoidsIpv6).then(
      (found) => {
        if (socket.destroyed) return;
        startTimer(timeoutMs + (found.length - 1) * attemptMs);
        if (all) done(null, found);
        else done(null, found[0]!.address, found[0]!.family);
      },
      (error) => done(error, []),
    );
  };
  const socket = connect({
    ...options,
    ...(localAddress !== undefined && { localAddress }),
    lookup,
    autoSelectFamily: true,
    autoSelectFamilyAttemptTimeout: attemptMs,
  });
  if (net.isIP(host) !== 0) startTimer(timeoutMs);
  else trackSlowness(socket, host, isSlow, clock);
  socket.once('connect', () => {
    dnsCache.prefer(host, stripIpv4MappedPrefix(socket.remoteAddress));
    destroyOnDeadPeer(socket.setNoDelay(true));
    if (handshakeTimeoutMs !== undefined) startTimer(handshakeTimeoutMs);
  });
  socket.once(readyEvent, () => timer?.cancel()).once('close', () => timer?.cancel());
  return socket.once('error', describeAttempts);
}

/**
 * An abandoned address may only be slow. Unless another one accepts the connection, the next connections therefore give
 * each address the whole time limit, until one of them is quick or fails.
 */
function trackSlowness(socket: net.Socket, host: string, isSlow: boolean, clock: Clock): void {
  const beganMs = clock.monotonicMs();
  const failed = (): void => dnsCache.setSlow(host, false);
  if (isSlow) socket.once('close', failed);
  else socket.once('connectionAttemptTimeout', () => dnsCache.setSlow(host, true));
  socket.once('connect', () => {
    socket.off('close', failed);
    dnsCache.setSlow(host, isSlow && clock.monotonicMs() - beganMs >= ATTEMPT_MS);
  });
}

async function candidates(host: string, localAddress: string | undefined, avoidsIpv6 = false) {
  const all = (await dnsCache.resolve(host)).map((address) => ({ address, family: net.isIP(address) }));
  const usable = all.filter(({ family }) => localAddress === undefined || family === net.isIP(localAddress));
  if (usable.length === 0) throw new Error(`${host} has no address of the same family as the source ${localAddress}`);
  const ipv4 = usable.filter(({ family }) => family === 4);
  return avoidsIpv6 && ipv4.length > 0 && ipv4.length < usable.length && hasIpv4() ? ipv4 : usable;
}

function hasIpv4(): boolean {
  return Object.values(networkInterfaces()).some((list) =>
    list?.some((each) => each.family === 'IPv4' && !each.internal),
  );
}

/** When all addresses have failed, Node.js reports an AggregateError without a message. */
function describeAttempts(error: Error): void {
  if (error instanceof AggregateError) error.message = error.errors.map(({ message }) => message).join(', ');
}
