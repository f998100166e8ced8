import { RingBuffer } from '@rfs/base/collections';
import { BandwidthThrottler, type Clock } from '@rfs/base/env';
import type { ClientOperationHeaderProto } from '@rfs/protocol/messages';
import { blockTokenGrantOf } from '@rfs/protocol/tokens';
import type { TransferNetwork } from '@rfs/protocol/transfer';
import { BACKGROUND_IO_CLIENT } from '../store/index.js';

/** A client yields to other clients after this many bytes. Transferring the smaller amount takes about 0.5 ms. */
const SHARED_SLICE_BYTES = 1 << 20;
const SOLO_SLICE_BYTES = 4 << 20;
/** A transfer that waits for bandwidth notices a changed limit within this time. */
const RECHECK_MS = 1000;

/**
 * The kinds of traffic that HDFS limits (DataXceiverServer): what is sent to readers, what is received from writers, and
 * the copies that are sent to other datanodes.
 */
type Traffic = 'read' | 'write' | 'transfer';

/** Bytes per second for all clients together. 0 means no limit. They may change at any time. */
export type BandwidthLimits = Readonly<Record<Traffic, number>>;

/** The states of the throttles, which all workers share. */
export type TrafficThrottles = Readonly<Record<Traffic, Float64Array>>;

export function newTrafficThrottles(clock: Clock): TrafficThrottles {
  const state = () => new BandwidthThrottler(clock, 1).state;
  return { read: state(), write: state(), transfer: state() };
}

/**
 * Identifies a request's client by its token's user, or else by its client name. Datanodes count as background work.
 */
export function fairShareClientIdOf({ baseHeader, clientName }: ClientOperationHeaderProto): string {
  return blockTokenGrantOf(baseHeader.token).user ?? (clientName || BACKGROUND_IO_CLIENT);
}

/**
 * Shares a worker's time and the datanode's bandwidth between clients, however many transfers each has. All background
 * work counts as one client. A share that a client does not use is available to the others.
 */
export class FairShareScheduler {
  private readonly clock: Clock;
  readonly network: Pick<TransferNetwork, 'endOfIteration'>;
  /** The shares that have running transfers. */
  readonly open = new Map<string, ClientTrafficShare>();
  private readonly bandwidths: BandwidthLimits;
  private readonly throttles: Readonly<Record<Traffic, BandwidthThrottler>>;

  constructor(
    clock: Clock,
    network: Pick<TransferNetwork, 'endOfIteration'>,
    bandwidths: BandwidthLimits,
    { read, write, transfer }: TrafficThrottles,
  ) {
    this.bandwidths = bandwidths;
    this.throttles = {
      read: new BandwidthThrottler(clock, read),
      write: new BandwidthThrottler(clock, write),
      transfer: new BandwidthThrottler(clock, transfer),
    };
    this.clock = clock;
    this.network = network;
  }

  /** Returns a client's share for one more transfer. The transfer must call `leave` when it ends. */
  join(traffic: Traffic, client: string): ClientTrafficShare {
    const key = `${traffic} ${client}`;
    const share = this.open.get(key) ?? new ClientTrafficShare(this, traffic, client, () => this.open.delete(key));
    this.open.set(key, share);
    share.transfers++;
    return share;
  }

  /**
   * Counts bytes, and returns how many ms they must wait for bandwidth. The limit for transfers covers all that is sent
   * in the background, including the reads of pulls and reconstructions, and no copy that a client waits for.
   */
  delayOf(traffic: Traffic, client: string, bytes: number): number {
    const transferMs = traffic !== 'write' && client === BACKGROUND_IO_CLIENT ? this.throttle('transfer', bytes) : 0;
    return traffic === 'transfer' ? transferMs : Math.max(transferMs, this.throttle(traffic, bytes));
  }

  /** Calls `resume` after `delayMs`, or earlier if a limit is changed. */
  pause(delayMs: number, resume: () => void): void {
    const { bandwidths } = this;
    const { read, write, transfer } = bandwidths;
    this.clock.setTimer(Math.min(delayMs, RECHECK_MS), () => {
      const isUnchanged = read === bandwidths.read && write === bandwidths.write && transfer === bandwidths.transfer;
      if (isUnchanged && delayMs > RECHECK_MS) this.pause(delayMs - RECHECK_MS, resume);
      else resume();
    });
  }

  private throttle(traffic: Traffic, bytes: number): number {
    if (this.bandwidths[traffic] === 0) return 0;
    this.throttles[traffic].bytesPerSecond = this.bandwidths[traffic];
    return this.throttles[traffic].take(bytes);
  }
}

/** The share of one client for one kind of traffic. The client's transfers use it in FIFO order. */
export class ClientTrafficShare {
  readonly client: string;
  transfers = 0;
  /** True if the latest pause is for a bandwidth limit, and not for the turn of other clients. */
  isLimited = false;
  private readonly all: FairShareScheduler;
  private readonly traffic: Traffic;
  private readonly onUnused: () => void;
  private readonly waiting = new RingBuffer<{ readonly bytes: number; readonly resume: () => void }>();
  /** The bytes transferred in the client's current time slice. */
  private sliceBytes = 0;
  private isPaused = false;

  constructor(all: FairShareScheduler, traffic: Traffic, client: string, onUnused: () => void) {
    this.onUnused = onUnused;
    this.all = all;
    this.traffic = traffic;
    this.client = client;
  }

  /** Requests permission to transfer `bytes`. True if it is granted immediately; otherwise `resume` is called later. */
  take(bytes: number, resume: () => void): boolean {
    if (!this.isPaused) return this.grant(bytes, resume);
    this.waiting.push({ bytes, resume });
    return false;
  }

  /** Like {@link take}, but returns a promise, or undefined if there is no need to wait. */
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

  /** Each client has at most one packet waiting for bandwidth, so clients are served round-robin. */
  private grant(bytes: number, resume: () => void): boolean {
    const { network, open } = this.all;
    const delayMs = this.all.delayOf(this.traffic, this.client, bytes);
    this.sliceBytes += bytes;
    if (delayMs === 0 && this.sliceBytes <= (open.size > 1 ? SHARED_SLICE_BYTES : SOLO_SLICE_BYTES)) return true;
    this.isPaused = true;
    this.isLimited = delayMs > 0;
    const next = (): void => {
      this.sliceBytes = bytes;
      // The share is still paused, so a transfer that immediately requests more queues behind the waiting ones.
      resume();
      this.resumeWaiting();
    };
    if (delayMs > 0) this.all.pause(delayMs, next);
    else void network.endOfIteration().then(next);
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
