import { addToMultimap } from '@rfs/base/collections';
import type { Clock, Timer } from '@rfs/base/env';
import type { DatanodeIDProto, TokenProto } from '@rfs/protocol/messages';
import { DataTransferHandshakeRefused } from '@rfs/protocol/sasl';
import type { DatanodeDialer, DataSocket, DataSocketEvents } from '../network/index.js';
import type { ClientSettings } from '../settings/index.js';
import { ReplicaReadError } from './errors.js';

interface Idle extends DataSocketEvents {
  readonly socket: DataSocket;
  readonly timer: Timer;
}

/** Connections to datanodes for reading. An idle connection is kept for a short time for the next read (PeerCache). */
export class DatanodeReadConnections {
  private readonly dialer: DatanodeDialer;
  private readonly settings: ClientSettings;
  private readonly clock: Clock;
  /** By address, with the most recently used one last. */
  private readonly idle = new Map<string, Idle[]>();
  private idleCount = 0;
  /** The number of block ranges that are being read. */
  readers = 0;

  constructor(dialer: DatanodeDialer, settings: ClientSettings, clock: Clock) {
    this.dialer = dialer;
    this.settings = settings;
    this.clock = clock;
  }

  /** How long a datanode may send nothing while data is expected from it. */
  get timeoutMs(): number {
    return this.settings.socketTimeoutMs;
  }

  /** Returns a connection to `node` that sends its events to `events`. Throws ReplicaReadError, also if `signal` aborts the dial. */
  async take(
    node: DatanodeIDProto,
    token: TokenProto,
    events: DataSocketEvents,
    signal?: AbortSignal,
  ): Promise<{ socket: DataSocket; reused: boolean }> {
    const waiting = this.idle.get(addressOf(node))?.at(-1);
    if (waiting !== undefined) {
      this.forget(node, waiting);
      waiting.socket.handOver(events);
      waiting.socket.expect(this.timeoutMs);
      return { socket: waiting.socket, reused: true };
    }
    const socket = await this.dialer.dial(node, token, events, signal);
    if (socket instanceof DataTransferHandshakeRefused)
      throw new ReplicaReadError(socket.needs === 'token' ? 'token' : 'refused', socket.message);
    if (socket instanceof Error) throw new ReplicaReadError('lost', socket.message);
    socket.expect(this.timeoutMs);
    return { socket, reused: false };
  }

  /** Takes back a connection that has finished its read. */
  release(node: DatanodeIDProto, socket: DataSocket): void {
    socket.expect(0);
    if (!socket.open || this.idleCount >= this.settings.socketCacheCapacity) {
      socket.destroy();
      return;
    }
    const entry: Idle = {
      socket,
      timer: this.clock.setTimer(this.settings.keepaliveMs, () => socket.destroy()),
      // Unsolicited data from a datanode makes the connection unusable.
      bytes: () => {
        socket.destroy();
        return false;
      },
      closed: () => this.forget(node, entry),
    };
    socket.handOver(entry);
    const address = addressOf(node);
    addToMultimap(this.idle, address, entry);
    this.idleCount++;
  }

  close(): void {
    for (const list of [...this.idle.values()]) for (const { socket } of [...list]) socket.destroy();
  }

  private forget(node: DatanodeIDProto, entry: Idle): void {
    const address = addressOf(node);
    const list = this.idle.get(address);
    const at = list?.indexOf(entry) ?? -1;
    if (list === undefined || at < 0) return;
    entry.timer.cancel();
    list.splice(at, 1);
    if (list.length === 0) this.idle.delete(address);
    this.idleCount--;
  }
}

function addressOf(node: DatanodeIDProto): string {
  return `${node.ipAddr}:${node.xferPort}`;
}
