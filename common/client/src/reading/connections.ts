import { addToMultimap } from '@rfs/base/collections';
import type { Clock, Timer } from '@rfs/base/env';
import type { DatanodeIDProto, TokenProto } from '@rfs/protocol/messages';
import { DataTransferHandshakeRefused } from '@rfs/protocol/sasl';
import type { DataConnection } from '@rfs/protocol/transfer';
import type { DatanodeDialer } from '../network/index.js';
import type { ClientSettings } from '../settings/index.js';
import { ReplicaReadError } from './errors.js';

interface Idle {
  readonly connection: DataConnection;
  readonly timer: Timer;
  readonly unwatch: () => void;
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

  /** Returns a connection to `node`. Throws ReplicaReadError, also if `signal` aborts the dial. */
  async take(
    node: DatanodeIDProto,
    token: TokenProto,
    signal?: AbortSignal,
  ): Promise<{ connection: DataConnection; reused: boolean }> {
    const waiting = this.idle.get(addressOf(node))?.at(-1);
    if (waiting !== undefined) {
      this.forget(node, waiting);
      waiting.connection.resume();
      return { connection: waiting.connection, reused: true };
    }
    const connection = await this.dialer.dial(node, token, signal);
    if (connection instanceof DataTransferHandshakeRefused)
      throw new ReplicaReadError(connection.needs === 'token' ? 'token' : 'refused', connection.message);
    if (connection instanceof Error) throw new ReplicaReadError('lost', connection.message);
    return { connection, reused: false };
  }

  /** Takes back a connection that has finished its read. */
  release(node: DatanodeIDProto, connection: DataConnection): void {
    if (connection.isLost || this.idleCount >= this.settings.socketCacheCapacity) {
      connection.destroy();
      return;
    }
    const entry: Idle = {
      connection,
      timer: this.clock.setTimer(this.settings.keepaliveMs, () => connection.destroy()),
      unwatch: connection.whenLost(() => this.forget(node, entry)),
    };
    addToMultimap(this.idle, addressOf(node), entry);
    this.idleCount++;
    // Unsolicited data from a datanode makes the connection unusable.
    connection.pull(() => {
      if (connection.inbound.buffered === 0) return;
      this.forget(node, entry);
      connection.destroy();
    });
    connection.expectNothing();
  }

  close(): void {
    for (const list of this.idle.values()) for (const { connection } of list) connection.destroy();
  }

  private forget(node: DatanodeIDProto, entry: Idle): void {
    const address = addressOf(node);
    const list = this.idle.get(address);
    const at = list?.indexOf(entry) ?? -1;
    if (list === undefined || at < 0) return;
    entry.timer.cancel();
    entry.unwatch();
    list.splice(at, 1);
    if (list.length === 0) this.idle.delete(address);
    this.idleCount--;
  }
}

function addressOf(node: DatanodeIDProto): string {
  return `${node.ipAddr}:${node.xferPort}`;
}
