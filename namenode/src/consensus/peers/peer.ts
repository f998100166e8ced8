import { requireAddress } from '@rfs/base/address';
import type { Timer } from '@rfs/base/env';
import { type Backoff, backoffDelayMs, type Failure, isFailure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { ReachabilityLog } from '@rfs/base/network';
import { hasSubcode } from '@rfs/protocol/exceptions';
import { NOT_A_MEMBER_EXCEPTION, RpcClient } from '@rfs/protocol/rpc';
import type { DeliverRequestProto, IntegrityReportProto, PeerMessageProto } from '../../generated/raft.js';
import type { PeerId, RaftMessage } from '../raft/index.js';
import type { DurableIndexReport } from '../replicator/index.js';
import { encodeRaftMessage, estimateRaftMessageBytes } from './codec.js';
import { MEMBER_CONNECTION_TIMEOUTS, type MemberRpcContext, peerProtocol } from './protocol.js';

/** The context shared by the connections to all members. */
export interface RaftPeerConnectionContext extends MemberRpcContext {
  readonly self: () => PeerId;
  /** The host:port where other members connect to this node; undefined until that port is open. */
  readonly address: () => string | undefined;
  readonly clusterId: () => string;
  readonly incarnationId: () => number | undefined;
  readonly durableIndexReport: () => DurableIndexReport;
  readonly log: Logger;
  /** If a member does not respond to a request within this time, its connection is replaced. */
  readonly stuckMs: number;
  /**
   * Called when the connection to a member was lost and its port refuses new connections: its process has probably
   * exited.
   */
  readonly lost: (id: PeerId) => void;
}

const RECONNECT_BACKOFF: Backoff = { firstMs: 10, maxMs: 500 };
/** Messages are dropped while more than this many bytes are unacknowledged. Raft retransmits the necessary ones. */
const MAX_UNACKNOWLEDGED_BYTES = 48 << 20;
/** After this time or this many bytes, the next batch requests an acknowledgement. */
const ACK_INTERVAL_MS = 1000;
const ACK_INTERVAL_BYTES = 4 << 20;
/** The maximum number of messages that wait for the connection. If there are more, the oldest are dropped. */
const MAX_WAITING = 64;

/**
 * The link to one other member, with a dedicated connection that is reopened whenever it closes. Batches of messages
 * are pipelined without waiting for responses.
 */
export class RaftPeerConnection {
  readonly id: PeerId;
  readonly address: string;
  private readonly context: RaftPeerConnectionContext;
  private readonly reachability: ReachabilityLog;
  private client: RpcClient | null = null;
  private handshakeDone = false;
  private waiting: PeerMessageProto[] = [];
  private waitingBytes = 0;
  /** Bytes sent on this connection, and how many of them the member has acknowledged. */
  private sentBytes = 0;
  private ackedBytes = 0;
  private isRequesting = false;
  private requestedBytes = 0;
  private requestedMs = Number.NEGATIVE_INFINITY;
  private failures = 0;
  private timer: Timer | null = null;
  private connecting = false;
  /** True if the last established connection has closed, and no connection attempt has been refused since. */
  private missed = false;
  private closed = false;
  private lastWarning = '';

  constructor(id: PeerId, address: string, context: RaftPeerConnectionContext) {
    this.id = id;
    this.address = address;
    this.context = context;
    this.reachability = new ReachabilityLog(context.log, 'a member of the group', { member: id, address });
  }

  /**
   * Connects unless a retry delay is pending. Called as soon as the member is known, so that the connection is open
   * before the first message.
   */
  open(): void {
    if (this.connecting || this.client !== null || this.timer !== null || this.closed) return;
    this.connect();
  }

  /** True while the member has accepted this node as one of its group. */
  get isLinked(): boolean {
    return this.handshakeDone;
  }

  /** Reconnects without waiting for the retry delay. Called when the member has connected to this node. */
  retryNow(): void {
    this.failures = 0;
    if (this.timer === null) return;
    this.timer.cancel();
    this.timer = null;
    this.open();
  }

  send(message: RaftMessage): void {
    if (this.closed || this.sentBytes - this.ackedBytes + this.waitingBytes > MAX_UNACKNOWLEDGED_BYTES) return;
    if (!this.handshakeDone && this.waiting.length >= MAX_WAITING) this.drop();
    this.waiting.push(encodeRaftMessage(message));
    this.waitingBytes += estimateRaftMessageBytes(message);
    if (!this.handshakeDone) this.open();
  }

  /** Sends a report if the connection is open. */
  report(report: IntegrityReportProto): void {
    if (!this.handshakeDone || this.client === null) return;
    // Followers send each other nothing else, so only this request's timeout reveals a stuck connection between them.
    const { client } = this;
    const done = (result: object | Failure): void => {
      if (isFailure(result)) this.broken(client);
    };
    client.call(peerProtocol, 'report', report, done, {
      timeoutMs: Math.max(this.context.stuckMs, MEMBER_CONNECTION_TIMEOUTS.handshakeTimeoutMs),
    });
  }

  /** Immediately sends all messages queued by `send` as one batch. */
  flush(): void {
    const { client } = this;
    if (client === null || !this.handshakeDone || this.waiting.length === 0) return;
    const { self, durableIndexReport, clock } = this.context;
    const { durable, groupDurable } = durableIndexReport();
    const messages = this.waiting;
    this.sentBytes += this.waitingBytes;
    this.drop();
    const now = clock.monotonicMs();
    const noReply =
      this.isRequesting ||
      (now - this.requestedMs < ACK_INTERVAL_MS && this.sentBytes - this.requestedBytes < ACK_INTERVAL_BYTES);
    const batch = { messages, from: self(), durable, groupDurable, noReply };
    if (noReply) client.notify(peerProtocol, 'deliver', batch);
    else this.sendWithAck(client, batch, now);
  }

  /** Sends a batch whose response acknowledges this batch and all earlier ones. */
  private sendWithAck(client: RpcClient, batch: DeliverRequestProto, now: number): void {
    const upTo = this.sentBytes;
    this.isRequesting = true;
    this.requestedBytes = upTo;
    this.requestedMs = now;
    const taken = (result: object | Failure): void => {
      if (this.client !== client) return;
      this.isRequesting = false;
      this.ackedBytes = upTo;
      if (isFailure(result)) this.broken(client);
    };
    client.call(peerProtocol, 'deliver', batch, taken, { timeoutMs: this.context.stuckMs });
    client.flush();
  }

  close(): void {
    this.closed = true;
    this.timer?.cancel();
    this.timer = null;
    this.client?.close();
    this.client = null;
    this.handshakeDone = false;
    this.drop();
  }

  private drop(): void {
    this.waiting = [];
    this.waitingBytes = 0;
  }

  private connect(): void {
    const { user, secret, identity, clock } = this.context;
    const { host, port } = requireAddress(this.address);
    this.connecting = true;
    RpcClient.connect(
      {
        host,
        port,
        user,
        secret,
        protocol: peerProtocol,
        identity,
        clock,
        ...MEMBER_CONNECTION_TIMEOUTS,
        onClosed: ({ message }) => {
          if (this.client === null || this.closed) return;
          this.reachability.failed(message);
          this.broken(this.client);
        },
      },
      (client) => {
        this.connecting = false;
        if (this.closed) {
          if (client instanceof RpcClient) client.close();
        } else if (client instanceof RpcClient) this.handshake(client);
        else {
          if (client.code === NOT_A_MEMBER_EXCEPTION) this.warnOnce(client.message);
          else this.reachability.failed(client.message);
          if (this.missed && hasSubcode(client, 'CONNECTION_REFUSED')) {
            this.missed = false;
            this.context.lost(this.id);
          }
          this.reconnectLater();
        }
      },
    );
  }

  private handshake(client: RpcClient): void {
    this.client = client;
    this.sentBytes = 0;
    this.ackedBytes = 0;
    this.isRequesting = false;
    this.requestedBytes = 0;
    this.requestedMs = Number.NEGATIVE_INFINITY;
    const { context, id: to } = this;
    const request = {
      clusterId: context.clusterId(),
      from: context.self(),
      to,
      address: context.address(),
      incarnationId: context.incarnationId(),
    };
    const handshakeDone = (result: object | Failure): void => {
      if (this.client !== client) return;
      if (isFailure(result)) {
        if (result.code !== 'RetriableException') this.warnOnce(result.message);
        this.broken(client);
        return;
      }
      this.lastWarning = '';
      this.reachability.reached();
      this.handshakeDone = true;
      this.missed = false;
      this.failures = 0;
      this.flush();
    };
    const timeoutMs = Math.max(context.stuckMs, MEMBER_CONNECTION_TIMEOUTS.handshakeTimeoutMs);
    client.call(peerProtocol, 'handshake', request, handshakeDone, { timeoutMs });
  }

  private broken(client: RpcClient): void {
    if (this.client !== client) return;
    const wasOpen = this.handshakeDone;
    this.client = null;
    this.handshakeDone = false;
    client.close();
    if (this.closed) return;
    this.drop();
    if (wasOpen) {
      // The next connection attempt shows at once whether the member's process has exited.
      this.missed = true;
      this.open();
    } else this.reconnectLater();
  }

  private reconnectLater(): void {
    this.timer = this.context.clock.setTimer(backoffDelayMs(RECONNECT_BACKOFF, ++this.failures), () => {
      this.timer = null;
      this.open();
    });
  }

  /** Logs a refusal only once, although the member repeats it at every attempt. */
  private warnOnce(message: string): void {
    if (message === this.lastWarning) return;
    this.lastWarning = message;
    this.context.log.warn('a member of the group refuses the connection', {
      member: this.id,
      address: this.address,
      message,
    });
  }
}
