/// <reference lib="es2024.sharedmemory" />
import type { Clock } from '../env/index.js';

/** The interval at which each worker must call {@link AcceptTurn.check}. */
export const TURN_CHECK_MS = 250;
/** A worker that has not checked for this long is blocked or dead. It loses the turn, and does not get it. */
const UNRESPONSIVE_MS = 3 * TURN_CHECK_MS;

/** The memory that the threads of a pool share. Except for `holder`, each array has a cell for each worker. */
export interface AcceptTurnMemory {
  /** The index of the worker that accepts connections. */
  readonly holder: Int32Array;
  /** Incremented to wake a worker that has got the turn. */
  readonly signals: Int32Array;
  /** The open connections that a worker has accepted, and those that the main thread has handed to it. */
  readonly accepted: Int32Array;
  readonly handed: Int32Array;
  /** The monotonic time of a worker's last check. */
  readonly checkedMs: Float64Array;
}

/** The memory for a pool of `workers` threads. The first worker has the turn. */
export function newAcceptTurnMemory(workers: number): AcceptTurnMemory {
  const cells = (count: number): Int32Array =>
    new Int32Array(new SharedArrayBuffer(count * Int32Array.BYTES_PER_ELEMENT));
  return {
    holder: cells(1),
    signals: cells(workers),
    accepted: cells(workers),
    handed: cells(workers),
    checkedMs: new Float64Array(new SharedArrayBuffer(workers * Float64Array.BYTES_PER_ELEMENT)),
  };
}

/**
 * Decides which worker accepts the connections of a shared port, from the viewpoint of one worker. Only the holder of the turn
 * waits for connections, so that a connection wakes one thread. It passes the turn on when another worker has fewer.
 */
export class AcceptTurn {
  private readonly memory: AcceptTurnMemory;
  private readonly index: number;
  private readonly clock: Clock;

  constructor(memory: AcceptTurnMemory, index: number, clock: Clock) {
    this.memory = memory;
    this.index = index;
    this.clock = clock;
  }

  get isHeld(): boolean {
    return Atomics.load(this.memory.holder, 0) === this.index;
  }

  /** False for the only worker of a pool, which always has the turn. */
  get isShared(): boolean {
    return this.memory.signals.length > 1;
  }

  get connectionCount(): number {
    return this.connectionCountOf(this.index);
  }

  /** Clears what a predecessor has left. The main thread calls this before the worker starts. */
  reset(): void {
    this.setAcceptedCount(0);
    this.setHandedCount(0);
    this.memory.checkedMs[this.index] = Number.NEGATIVE_INFINITY;
  }

  setAcceptedCount(count: number): void {
    Atomics.store(this.memory.accepted, this.index, count);
  }

  setHandedCount(count: number): void {
    Atomics.store(this.memory.handed, this.index, count);
  }

  /** Shows that this worker is responsive, and takes the turn from a holder that is not. */
  check(): void {
    const { holder, checkedMs } = this.memory;
    const current = Atomics.load(holder, 0);
    checkedMs[this.index] = this.clock.monotonicMs();
    if (!this.isResponsive(current)) Atomics.compareExchange(holder, 0, current, this.index);
  }

  /**
   * Returns true if this worker should accept the next connection. Otherwise it no longer has the turn.
   * @param queued the number of connections that wait. A worker may be ahead of the others by its share of them, because
   * passing the turn to a busy worker takes an iteration of that worker's event loop
   */
  keepOrPass(queued: number): boolean {
    const { holder, signals } = this.memory;
    let next = this.index;
    let fewest = this.connectionCount - Math.floor((queued - 1) / signals.length);
    for (let other = 0; other < signals.length; other++) {
      const count = this.connectionCountOf(other);
      if (other === this.index || count >= fewest || !this.isResponsive(other)) continue;
      next = other;
      fewest = count;
    }
    if (next === this.index) return this.isHeld;
    if (Atomics.compareExchange(holder, 0, this.index, next) === this.index) {
      Atomics.add(signals, next, 1);
      Atomics.notify(signals, next);
    }
    return false;
  }

  /** Calls `listener` now, and each time that another worker has passed the turn to this one. */
  onPassed(listener: () => void): void {
    const { signals } = this.memory;
    const seen = Atomics.load(signals, this.index);
    listener();
    void Promise.resolve(Atomics.waitAsync(signals, this.index, seen).value).then(() => this.onPassed(listener));
  }

  private connectionCountOf(worker: number): number {
    return Atomics.load(this.memory.accepted, worker) + Atomics.load(this.memory.handed, worker);
  }

  private isResponsive(worker: number): boolean {
    return this.clock.monotonicMs() - this.memory.checkedMs[worker]! < UNRESPONSIVE_MS;
  }
}
