import { RingBuffer } from '@rfs/base/collections';
import { type Clock, Throttle } from '@rfs/base/env';
import type { ClientOperationHeaderProto } from '@rfs/protocol/messages';
import { grantOf } from '@rfs/protocol/tokens';
import { BACKGROUND } from '../store/index.js';
import type { TransferNetwork } from './wire/sockets.js';

/** After so many bytes of one client, the others get their turn. Moving the first takes about 0.5 ms. */
const SHARED_TURN_BYTES = 1 << 20;
const ALONE_TURN_BYTES = 4 << 20;

/**
 * The kinds of traffic that HDFS limits (DataXceiverServer): what is sent to readers, what is received from writers, and
 * the copies that are sent to other datanodes.
 */
type Traffic = 'read' | 'write' | 'transfer';

/** Bytes per second for all clients together. 0 means no limit. They may change at any time. */
export type Bandwidths = Readonly<Record<Traffic, number>>;

/** The states of the throttles, which all workers share. */
export type TrafficThrottles = Readonly<Record<Traffic, Float64Array>>;

export function newTrafficThrottles(clock: Clock): TrafficThrottles {
  const state = () => new Throttle(clock, 1).state;
  return { read: state(), write: state(), transfer: state() };
}

/** Who a request is for: the user of its token, or else the name of its client. A datanode has neither. */
export function clientOf({ baseHeader, clientName }: ClientOperationHeaderProto): string {
  return grantOf(baseHeader.token).user ?? (clientName || BACKGROUND);
}

/**
 * Shares a worker's time and the datanode's bandwidth between clients, however many transfers each has. All background work counts
 * as one client. Nobody is slowed down for a client who does not use their share.
 */
export class TransferShares {
  readonly clock: Clock;
  readonly network: Pick<TransferNetwork, 'endOfTurn'>;
  /** Those with running transfers. */
  readonly open = new Map<string, Share>();
  private readonly bandwidths: Bandwidths;
  private readonly throttles: Readonly<Record<Traffic, Throttle>>;

  constructor(
    clock: Clock,
    network: Pick<TransferNetwork, 'endOfTurn'>,
    bandwidths: Bandwidths,
    { read, write, transfer }: TrafficThrottles,
  ) {
    this.bandwidths = bandwidths;
    this.throttles = {
      read: new Throttle(clock, read),
      write: new Throttle(clock, write),
      transfer: new Throttle(clock, transfer),
    };
    this.clock = clock;
    this.network = network;
  }

  /** The share of a client, for one more transfer. That must call `leave` at its end. */
  join(traffic: Traffic, client: string): Share {
    const key = `${traffic} ${client}`;
    const share = this.open.get(key) ?? new Share(this, traffic, client, () => this.open.delete(key));
    this.open.set(key, share);
    share.transfers++;
    return share;
  }

  /** Counts bytes, and returns how many ms they must wait for bandwidth. */
  delayOf(traffic: Traffic, bytes: number): number {
    if (this.bandwidths[traffic] === 0) return 0;
    this.throttles[traffic].bytesPerSecond = this.bandwidths[traffic];
    return this.throttles[traffic].take(bytes);
  }
}

/** What the transfers of one client and one kind have together. They take turns in it. */
export class Share {
  readonly client: string;
  transfers = 0;
  private readonly all: TransferShares;
  private readonly traffic: Traffic;
  private readonly onUnused: () => void;
  private readonly waiting = new RingBuffer<{ readonly bytes: number; readonly resume: () => void }>();
  /** The bytes since the client has last waited for the end of a turn. */
  private turnBytes = 0;
  private isPaused = false;

  constructor(all: TransferShares, traffic: Traffic, client: string, onUnused: () => void) {
    this.onUnused = onUnused;
    this.all = all;
    this.traffic = traffic;
    this.client = client;
  }

  /** Asks for a turn to move `bytes`. True if the transfer may go on at once. Otherwise `resume` is called later. */
  take(bytes: number, resume: () => void): boolean {
    if (!this.isPaused) return this.grant(bytes, resume);
    this.waiting.push({ bytes, resume });
    return false;
  }

  /** The same as a promise; undefined if there is no need to wait. */
  wait(bytes: number): Promise<void> | undefined {
    let resume!: () => void;
    if (this.take(bytes, () => resume())) return undefined;
    return new Promise((resolve) => {
      resume = resolve;
    });
  }

  leave(): void {
    if (--this.transfers === 0) this.onUnused();
  }

  /** A client has only one packet at a time waiting for bandwidth. So clients get it in turns. */
  private grant(bytes: number, resume: () => void): boolean {
    const { clock, network, open } = this.all;
    const delayMs = this.all.delayOf(this.traffic, bytes);
    this.turnBytes += bytes;
    if (delayMs === 0 && this.turnBytes <= (open.size > 1 ? SHARED_TURN_BYTES : ALONE_TURN_BYTES)) return true;
    this.isPaused = true;
    const next = (): void => {
      this.turnBytes = bytes;
      // Still paused, so that a transfer which asks again at once gets behind those that wait.
      resume();
      this.resumeWaiting();
    };
    if (delayMs > 0) clock.setTimer(delayMs, next);
    else void network.endOfTurn().then(next);
    return false;
  }

  private resumeWaiting(): void {
    for (let next = this.waiting.shift(); next !== undefined; next = this.waiting.shift()) {
      if (!this.grant(next.bytes, next.resume)) return;
      next.resume();
    }
    this.isPaused = false;
  }
}
