import type { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { RecordChannel } from '@rfs/base/threads';
import type { Identity } from '../../service/index.js';
import type { RpcSocket } from '../rpc-socket.js';
import type { RpcMethodEntry } from '../server/call.js';
import type { RpcServer } from '../server/server.js';
import { RELAY_ACK_BYTES, RELAY_WINDOW_BYTES, type RelayedLogin, RelayRecord, WORKER_STATS } from './records.js';
import type { RelayedConnection } from './relayed-connection.js';

/** The main thread's end of the relays of one worker. */
export class RelayMainEnd {
  private readonly server: RpcServer;
  private readonly sockets = new Map<number, RelaySocket>();
  /** The worker's share of the server's `callsInFlight`. */
  private callsInFlight = 0;

  constructor(server: RpcServer, channel: RecordChannel) {
    const { sockets } = this;
    this.server = server;
    // A record may cross the CLOSE of its connection.
    const socketOf = (reader: ByteReader) => sockets.get(reader.varint64());
    channel.on(RelayRecord.OPEN, (reader) => {
      const id = reader.varint64();
      const login = channel.attached<RelayedLogin>();
      const socket = new RelaySocket(server, channel, id, login, () => sockets.delete(id));
      sockets.set(id, socket);
      socket.connection.continueLogin(login, socket.proceed);
    });
    channel.on(RelayRecord.FRAME, (reader) => {
      const socket = socketOf(reader);
      const end = reader.delimitedEnd();
      socket?.receive(reader.buffer, reader.offset, end, false);
      reader.offset = end;
    });
    channel.on(RelayRecord.LARGE_FRAME, (reader) => {
      const frame = Buffer.from(channel.attached<Uint8Array>().buffer);
      socketOf(reader)?.receive(frame, 0, frame.length, true);
    });
    channel.on(RelayRecord.LONG_FRAME_BEGUN, (reader) => {
      const socket = socketOf(reader);
      const frameBytes = reader.varint32();
      socket?.connection.authorizer.authorizeLongFrame(frameBytes, socket.proceed);
    });
    channel.on(RelayRecord.ACTIVE, (reader) => {
      const socket = socketOf(reader);
      if (socket !== undefined) socket.connection.lastActiveMs = server.clock.monotonicMs();
    });
    channel.on(RelayRecord.ACK, (reader) => {
      const socket = socketOf(reader);
      const bytes = reader.varint64();
      socket?.acknowledged(bytes);
    });
    channel.on(RelayRecord.CLOSE, (reader) => socketOf(reader)?.closed());
    channel.on(RelayRecord.STATS, (reader) => {
      for (const name of WORKER_STATS) {
        const change = reader.zigzag64();
        server.stats[name] += change;
        if (name === 'callsInFlight') this.callsInFlight += change;
      }
    });
  }

  /**
   * Applies the checks of a connection to a call that its worker wants to serve. Returns the caller, or undefined if the
   * worker must relay the call: it may have to be refused, or to wait.
   * @param nowMs on the server's monotonic clock
   */
  admit(connectionId: number, method: RpcMethodEntry, nowMs: number): Identity | undefined {
    const connection = this.sockets.get(connectionId)?.connection;
    return connection?.authorizer.admitsAtOnce(method, nowMs) ? connection.identity : undefined;
  }

  /** The worker is lost, and its sockets are closed. */
  close(): void {
    for (const socket of this.sockets.values()) socket.closed();
    this.server.stats.callsInFlight -= this.callsInFlight;
  }
}

/** The relay of one connection, as the socket of a `RelayedConnection` in the main thread. */
class RelaySocket implements RpcSocket {
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** The worker has turned the certificate into the identity of the login. */
  readonly isMember = false;
  readonly connection: RelayedConnection;
  private readonly server: RpcServer;
  private readonly channel: RecordChannel;
  private readonly id: number;
  /** Returns false if the connection was already forgotten. */
  private readonly forget: () => boolean;
  private unacknowledgedFrameBytes = 0;
  private unacknowledgedResponseBytes = 0;
  /** Completes the write that has filled the window. */
  private onRoom: (() => void) | undefined = undefined;
  private isPrivileged = false;

  constructor(server: RpcServer, channel: RecordChannel, id: number, login: RelayedLogin, forget: () => boolean) {
    this.server = server;
    this.channel = channel;
    this.id = id;
    this.remoteAddress = login.remoteAddress;
    this.remotePort = login.remotePort;
    this.forget = forget;
    this.connection = server.acceptRelayed(this);
  }

  readonly proceed = (): void => {
    this.reportPrivilege();
    this.begin(RelayRecord.PROCEED);
  };

  receive(buffer: Buffer, start: number, end: number, own: boolean): void {
    this.unacknowledgedFrameBytes += end - start;
    if (this.unacknowledgedFrameBytes >= RELAY_ACK_BYTES) {
      this.begin(RelayRecord.ACK).varint64(this.unacknowledgedFrameBytes);
      this.unacknowledgedFrameBytes = 0;
    }
    this.connection.relayedFrame(buffer, start, end, own);
  }

  acknowledged(bytes: number): void {
    const { onRoom } = this;
    this.unacknowledgedResponseBytes -= bytes;
    if (this.unacknowledgedResponseBytes >= RELAY_WINDOW_BYTES) return;
    this.onRoom = undefined;
    onRoom?.();
  }

  closed(): void {
    if (this.forget()) this.connection.closed();
  }

  write(bytes: Uint8Array, done: () => void): void {
    this.reportPrivilege();
    this.begin(RelayRecord.RESPONSES).delimited(bytes);
    this.unacknowledgedResponseBytes += bytes.length;
    if (this.unacknowledgedResponseBytes < RELAY_WINDOW_BYTES) done();
    else this.onRoom = done;
  }

  pause(): void {
    this.begin(RelayRecord.PAUSE);
  }

  resume(): void {
    this.begin(RelayRecord.RESUME);
  }

  end(): void {
    this.begin(RelayRecord.END);
  }

  /** Does not wait for the worker, which may hang. */
  destroy(): void {
    this.begin(RelayRecord.CLOSE);
    this.server.network.atEndOfIteration(() => this.closed());
  }

  private reportPrivilege(): void {
    if (this.isPrivileged || !this.connection.flow.isPrivileged) return;
    this.isPrivileged = true;
    this.begin(RelayRecord.PRIVILEGED);
  }

  private begin(type: number): ByteWriter {
    const writer = this.channel.send(type);
    writer.varint64(this.id);
    return writer;
  }
}
