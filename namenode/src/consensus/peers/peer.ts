import { requireAddress } from '@rfs/base/address';
import type { Timer } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { ReachabilityLog } from '@rfs/base/network';
import { hasSubcode } from '@rfs/protocol/exceptions';
import { NOT_A_MEMBER, RpcClient } from '@rfs/protocol/rpc';
import type { DeliverRequestProto, PeerMessageProto } from '../../generated/raft.js';
import type { Message, PeerId } from '../raft/index.js';
import type { DurableIndexReport } from '../replicator/index.js';
import { wireBytes, wireMessage } from './codec.js';
import { type MemberCaller, peerProtocol } from './protocol.js';

/** What the connections to all members have in common. */
export interface PeerContext extends MemberCaller {
  readonly self: () => PeerId;
  /** host:port where others connect to this node; undefined while it is not in its own log. */
  readonly address: () => string | undefined;
  readonly clusterId: () => string;
  readonly incarnationId: () => number | undefined;
  readonly durableIndexReport: () => DurableIndexReport;
  readonly log: Logger;
  /** If a member does not answer a request for this long, it is stuck, and its connection is replaced. */
  readonly stuckMs: number;
  /** Called when a connected member was lost and its port refuses new connections: its process has probably ended. */
  readonly lost: (id: PeerId) => void;
}

const FIRST_PAUSE_MS = 10;
const MAX_PAUSE_MS = 500;
const CONNECT_MS = 2000;
/** When more than this was sent and not received, messages are dropped. Raft repeats the important ones. */
const MAX_UNANSWERED_BYTES = 48 << 20;
/** After this time or this many bytes, the next batch asks the member for an answer. */
const ASK_MS = 1000;
const ASK_BYTES = 4 << 20;
/** The maximum number of messages that wait for the connection. If there are more, the oldest are dropped. */
const MAX_WAITING = 64;

/**
 * The link to one other member. It has its own connection, which is opened again whenever it ends. Batches of messages
 * are sent on it one after another without waiting for answers.
 */
export class Peer {
  readonly id: PeerId;
  readonly address: string;
  private readonly context: PeerContext;
  private readonly reachability: ReachabilityLog;
  private client: RpcClient | null = null;
  private handshakeDone = false;
  private waiting: PeerMessageProto[] = [];
  private waitingBytes = 0;
  /** Bytes sent on this connection, and how many of them the member has confirmed. */
  private sentBytes = 0;
  private ackedBytes = 0;
  private asking = false;
  private askedBytes = 0;
  private askedMs = Number.NEGATIVE_INFINITY;
  private pauseMs = 0;
  private timer: Timer | null = null;
  private connecting = false;
  /** The last open connection has ended, and no new connection has been refused since then. */
  private missed = false;
  private closed = false;
  private lastWarning = '';

  constructor(id: PeerId, address: string, context: PeerContext) {
    this.id = id;
    this.address = address;
    this.context = context;
    this.reachability = new ReachabilityLog(context.log, 'a member of the group', { member: id, address });
  }

  /**
   * Connects if no pause is running. Called as soon as the member is known, so that the connection is open before the
   * first message.
   */
  open(): void {
    if (this.connecting || this.client !== null || this.timer !== null || this.closed) return;
    this.connect();
  }

  /** The member has just called this node, so it is reachable. Connects now instead of waiting for the next attempt. */
  retryNow(): void {
    this.pauseMs = 0;
    if (this.timer === null) return;
    this.timer.cancel();
    this.timer = null;
    this.open();
  }

  send(message: Message): void {
    if (this.closed || this.sentBytes - this.ackedBytes + this.waitingBytes > MAX_UNANSWERED_BYTES) return;
    if (!this.handshakeDone && this.waiting.length >= MAX_WAITING) this.drop();
    this.waiting.push(wireMessage(message));
    this.waitingBytes += wireBytes(message);
    if (!this.handshakeDone) this.open();
  }

  /** Sends at once, as one batch, everything that `send` has collected, because others are waiting for it. */
  flush(): void {
    const { client } = this;
    if (client === null || !this.handshakeDone || this.waiting.length === 0) return;
    const { self, durableIndexReport, clock } = this.context;
    const { durable, groupDurable } = durableIndexReport();
    const messages = this.waiting;
    this.sentBytes += this.waitingBytes;
    this.drop();
    const now = clock.monotonicMs();
    const noReply = this.asking || (now - this.askedMs < ASK_MS && this.sentBytes - this.askedBytes < ASK_BYTES);
    const batch = { messages, from: self(), durable, groupDurable, noReply };
    if (noReply) client.notify(peerProtocol, 'deliver', batch);
    else this.sendWithAck(client, batch, now);
  }

  /** Sends a batch whose answer confirms that everything up to it was received. */
  private sendWithAck(client: RpcClient, batch: DeliverRequestProto, now: number): void {
    const upTo = this.sentBytes;
    this.asking = true;
    this.askedBytes = upTo;
    this.askedMs = now;
    const taken = (result: object | Failure): void => {
      if (this.client !== client) return;
      this.asking = false;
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
        connectTimeoutMs: CONNECT_MS,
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
          if (client.code === NOT_A_MEMBER) this.warnOnce(client.message);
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
    this.asking = false;
    this.askedBytes = 0;
    this.askedMs = Number.NEGATIVE_INFINITY;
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
      this.pauseMs = 0;
      this.flush();
    };
    client.call(peerProtocol, 'handshake', request, handshakeDone, { timeoutMs: context.stuckMs });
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
      // The next connection attempt shows at once whether the member's process has ended.
      this.missed = true;
      this.open();
    } else this.reconnectLater();
  }

  private reconnectLater(): void {
    this.pauseMs = Math.min(MAX_PAUSE_MS, Math.max(FIRST_PAUSE_MS, this.pauseMs * 2));
    this.timer = this.context.clock.setTimer(this.pauseMs, () => {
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
