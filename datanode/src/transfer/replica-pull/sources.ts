import { type Clock, PeriodicTask } from '@rfs/base/env';

/** A request is hedged when it has taken this many times as long as the last successful one. */
const HEDGE_FACTOR = 3;
/** The duration assumed until the first response. */
const ASSUMED_MS = 250;
/** The interval between checks of a running request, and so the minimum hedging delay. */
const CHECK_MS = 100;
/** A datanode is excluded after this many errors. A single error may only indicate a damaged range. */
const MAX_ERRORS = 8;

interface Source<Node> {
  readonly node: Node;
  /** The start times of its running requests in monotonic ms, oldest first. */
  readonly running: number[];
  responses: number;
  errors: number;
  /** How often a datanode that was tried later responded instead, because this one was slower or had failed. */
  losses: number;
}

/**
 * Spreads requests of similar cost over the datanodes that store a block. A request that fails or is slow is also sent
 * to the next datanode, and the first response is used (hedged requests; Dean and Barroso, "The Tail at Scale"). New
 * requests go to the datanodes with the fewest losses. A datanode that is overdue itself gets no hedged request: if all
 * are slow, as under a bandwidth limit, that would only make them slower.
 *
 * A datanode gets one request at first, and one more at a time for each response (slow start). So even a few requests
 * are divided by speed.
 */
export class ReplicaPullSourceSelector<Node> {
  private readonly sources: readonly Source<Node>[];
  private readonly clock: Clock;
  private readonly signal: AbortSignal;
  /** Resumes the requests that wait for a datanode with room, oldest first. */
  private readonly waiting: (() => void)[] = [];
  private lastMs = ASSUMED_MS;

  /** @param signal aborts all requests */
  constructor(nodes: readonly Node[], clock: Clock, signal: AbortSignal) {
    this.sources = nodes.map((node) => ({ node, running: [], responses: 0, errors: 0, losses: 0 }));
    this.clock = clock;
    this.signal = signal;
  }

  /** The number of datanodes that were abandoned for another one at least once. */
  get leftCount(): number {
    return this.sources.filter(({ losses }) => losses > 0).length;
  }

  /**
   * Resolves to the first response. Rejects with the last error if all datanodes fail.
   * @param request its signal is aborted when the response is no longer needed
   */
  async request<T>(request: (node: Node, signal: AbortSignal) => Promise<T>): Promise<T> {
    const { clock, signal } = this;
    while (!signal.aborted && this.withRoom().length === 0) await new Promise<void>((wake) => this.waiting.push(wake));
    signal.throwIfAborted();
    const ended = new AbortController();
    const requested: Source<Node>[] = [];
    let hedging: PeriodicTask | undefined;
    try {
      return await new Promise<T>((resolve, reject) => {
        let running = 0;
        let hedgedMs = 0;
        const requestNext = (error: unknown, among = this.sources): void => {
          const datanode = best(among, requested);
          if (datanode === undefined && running === 0) reject(error);
          if (datanode === undefined) return;
          const beganMs = clock.monotonicMs();
          const earlier = [...requested];
          requested.push(datanode);
          hedgedMs = beganMs;
          running++;
          datanode.running.push(beganMs);
          const release = (): void => {
            datanode.running.splice(datanode.running.indexOf(beganMs), 1);
            for (const wake of this.waiting.splice(0)) wake();
          };
          const onResponse = (response: T): void => {
            release();
            if (ended.signal.aborted) return;
            datanode.responses++;
            this.lastMs = clock.monotonicMs() - beganMs;
            for (const loser of earlier) loser.losses++;
            resolve(response);
          };
          request(datanode.node, ended.signal).then(onResponse, (failure) => {
            release();
            if (ended.signal.aborted) return;
            running--;
            datanode.errors++;
            requestNext(failure);
          });
        };
        hedging = new PeriodicTask(clock, CHECK_MS, () => {
          const timely = this.sources.filter((source) => !source.running.some((beganMs) => this.isOverdue(beganMs)));
          if (this.isOverdue(hedgedMs)) requestNext(undefined, timely);
        }).start();
        signal.addEventListener('abort', () => reject(signal.reason), { signal: ended.signal });
        requestNext(new Error('no source datanode is left'), this.withRoom());
      });
    } finally {
      hedging?.stop();
      ended.abort();
    }
  }

  /** The datanodes with the fewest losses that may get another request. All of them if none is usable any more. */
  private withRoom(): readonly Source<Node>[] {
    const first = best(this.sources, []);
    if (first === undefined) return this.sources;
    return this.sources.filter(
      ({ errors, losses, running, responses }) =>
        errors < MAX_ERRORS && losses === first.losses && running.length <= responses,
    );
  }

  private isOverdue(beganMs: number): boolean {
    return this.clock.monotonicMs() - beganMs >= Math.max(CHECK_MS, HEDGE_FACTOR * this.lastMs);
  }
}

function best<Node>(among: readonly Source<Node>[], requested: readonly Source<Node>[]): Source<Node> | undefined {
  const candidates = among.filter((datanode) => datanode.errors < MAX_ERRORS && !requested.includes(datanode));
  return candidates.sort((a, b) => a.losses - b.losses || a.running.length - b.running.length)[0];
}
