import { SIM_HOST_NETWORK } from '../../model/commands.js';
import type { SimNetwork } from '../../world/network.js';
import type { SimScheduler } from '../../world/scheduler.js';

const FIRST_RETRANSMIT_MS = 200;
/** As `destroyOnDeadPeer` tunes and checks real sockets. */
const MAX_RETRANSMIT_MS = 4000;
const DEAD_AFTER_MS = 20_000;
const CHECK_MS = 5000;

/** A machine in the network. */
export class SimHost {
  readonly name: string;
  readonly endpoint: number;
  readonly ip: string;
  readonly listeners = new Map<number, (accepted: TcpEnd) => void>();
  readonly ends = new Set<TcpEnd>();
  isOn = true;
  lastPort = 32_768;

  constructor(name: string, endpoint: number) {
    this.name = name;
    this.endpoint = endpoint;
    this.ip = `${SIM_HOST_NETWORK}${endpoint + 1}`;
  }

  /** The connections vanish, and their peers are not told. */
  losePower(): void {
    this.isOn = false;
    for (const end of this.ends) end.vanish();
  }
}

/** The kernels' TCP over the simulated links. */
export class SimTcp {
  readonly scheduler: SimScheduler;
  /** The bytes that one direction of a connection holds before its sender must wait. */
  readonly bufferBytes: number;
  private readonly links: SimNetwork;
  private readonly hosts: SimHost[] = [];

  constructor(scheduler: SimScheduler, links: SimNetwork, bufferBytes: number) {
    this.scheduler = scheduler;
    this.links = links;
    this.bufferBytes = bufferBytes;
    this.checkPeers();
  }

  addHost(name: string, endpoint: number): SimHost {
    const host = new SimHost(name, endpoint);
    this.hosts.push(host);
    return host;
  }

  resolve(nameOrIp: string): SimHost | undefined {
    return this.hosts.find(({ name, ip }) => name === nameOrIp || ip === nameOrIp);
  }

  /** Delivers a packet once. While it is lost, it is retransmitted for as long as `isWanted` returns true. */
  transmit(
    from: SimHost,
    to: SimHost,
    isWanted: () => boolean,
    deliver: () => void,
    waitMs = FIRST_RETRANSMIT_MS,
  ): void {
    const lost = (): void =>
      void this.scheduler.after(waitMs, () => {
        if (isWanted()) this.transmit(from, to, isWanted, deliver, Math.min(2 * waitMs, MAX_RETRANSMIT_MS));
      });
    this.links.carry(from.endpoint, to.endpoint, () => (to.isOn ? deliver() : lost()), lost);
  }

  /** Keep-alive probes: they find a peer that is unreachable, or that has lost the connection. */
  private checkPeers(): void {
    for (const end of this.hosts.flatMap(({ ends }) => [...ends])) {
      const [here, there] = [end.host.endpoint, end.remoteHost.endpoint];
      const isReachable = end.remoteHost.isOn && !this.links.isCut(here, there) && !this.links.isCut(there, here);
      end.silentMs = isReachable ? 0 : end.silentMs + CHECK_MS;
      if (end.silentMs > DEAD_AFTER_MS) end.fail('ETIMEDOUT');
      else if (isReachable && end.peer?.isGone === true) end.fail('ECONNRESET');
    }
    this.scheduler.after(CHECK_MS, () => this.checkPeers());
  }
}

type Segment = Uint8Array | 'FIN' | 'RST';

/** One end of a connection, as its kernel has it. It works on while its process is paused, and after that has exited. */
export class TcpEnd {
  readonly host: SimHost;
  readonly port: number;
  readonly remoteHost: SimHost;
  readonly remotePort: number;
  peer: TcpEnd | undefined;
  /** Called when something has happened that the process must handle. */
  onChange = (): void => undefined;
  isConnected = false;
  hasReceivedFin = false;
  /** The code of the error that has ended the connection. */
  error: string | undefined;
  silentMs = 0;
  /** The kernel has forgotten the connection. */
  isGone = false;
  private readonly tcp: SimTcp;
  private readonly inbox: Uint8Array[] = [];
  private outbox: Segment[] = [];
  /** The bytes that were written here, and that the peer's process has not read. */
  private unreadBytes = 0;
  private isSending = false;
  private isWriterWaiting = false;
  private isClosed = false;

  constructor(tcp: SimTcp, host: SimHost, port: number, remoteHost: SimHost, remotePort: number) {
    this.tcp = tcp;
    this.host = host;
    this.port = port;
    this.remoteHost = remoteHost;
    this.remotePort = remotePort;
    host.ends.add(this);
  }

  get hasData(): boolean {
    return this.inbox.length > 0;
  }

  connect(): void {
    const { tcp, host, remoteHost } = this;
    const isWanted = (): boolean => !this.isClosed;
    const established = (): void => {
      const accept = remoteHost.listeners.get(this.remotePort);
      if (this.isClosed) return;
      if (accept === undefined) {
        this.fail('ECONNREFUSED');
        return;
      }
      this.peer = new TcpEnd(tcp, remoteHost, this.remotePort, host, this.port);
      this.peer.peer = this;
      this.peer.isConnected = this.isConnected = true;
      accept(this.peer);
      this.onChange();
    };
    tcp.transmit(host, remoteHost, isWanted, () => tcp.transmit(remoteHost, host, isWanted, established));
  }

  /** Copies as many bytes as there is room for, and returns their number. */
  write(bytes: Uint8Array): number {
    const count = Math.min(bytes.length, this.tcp.bufferBytes - this.unreadBytes);
    this.isWriterWaiting = count < bytes.length;
    this.unreadBytes += count;
    if (count > 0) this.send(Buffer.from(bytes.subarray(0, count)));
    return count;
  }

  /** Returns the number of bytes. */
  read(into: Uint8Array): number {
    const { inbox } = this;
    const peer = this.peer!;
    let count = 0;
    while (count < into.length && inbox.length > 0) {
      const first = inbox.shift()!;
      const taken = Math.min(first.length, into.length - count);
      into.set(first.subarray(0, taken), count);
      if (taken < first.length) inbox.unshift(first.subarray(taken));
      count += taken;
    }
    this.tcp.scheduler.note(this.port, count);
    peer.unreadBytes -= count;
    if (peer.isWriterWaiting)
      this.tcp.transmit(
        this.host,
        peer.host,
        () => !peer.isGone,
        () => peer.onChange(),
      );
    peer.isWriterWaiting = false;
    return count;
  }

  shutDown(): void {
    this.send('FIN');
  }

  /** close(2). Unread data turns it into a reset, which discards what has not been sent. */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.onChange = () => undefined;
    if (!this.isConnected || this.error !== undefined) this.vanish();
    else if (this.hasData) this.reset();
    else this.send('FIN');
  }

  fail(code: string): void {
    this.error ??= code;
    this.forget();
    this.onChange();
  }

  vanish(): void {
    this.isClosed = true;
    this.forget();
  }

  private forget(): void {
    this.isGone = true;
    this.outbox = [];
    this.host.ends.delete(this);
  }

  private reset(): void {
    this.outbox = [];
    this.send('RST');
  }

  private send(segment: Segment): void {
    if (this.isGone) return;
    this.outbox.push(segment);
    if (!this.isSending) this.sendNext();
  }

  /** One packet is on its way at a time, so the order is kept. */
  private sendNext(): void {
    const segments = this.outbox.splice(0);
    this.isSending = segments.length > 0;
    if (!this.isSending) {
      if (this.isClosed) this.forget();
      return;
    }
    const arrive = (): void => {
      this.peer!.receive(segments);
      this.sendNext();
    };
    this.tcp.transmit(this.host, this.remoteHost, () => !this.isGone, arrive);
  }

  private receive(segments: readonly Segment[]): void {
    const peer = this.peer!;
    if (this.isClosed || this.isGone) {
      if (segments.every((segment) => typeof segment === 'string')) return;
      if (this.isGone)
        this.tcp.transmit(
          this.host,
          peer.host,
          () => !peer.isGone,
          () => peer.fail('ECONNRESET'),
        );
      else this.reset();
      return;
    }
    for (const segment of segments) {
      if (segment === 'FIN') this.hasReceivedFin = true;
      else if (segment !== 'RST') this.inbox.push(segment);
    }
    if (segments.includes('RST')) this.fail('ECONNRESET');
    else this.onChange();
  }
}
