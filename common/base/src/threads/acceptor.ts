import { constants } from 'node:os';
import { type Clock, PeriodicTask } from '../env/index.js';
import type { Logger } from '../log/index.js';
import { type DescriptorCalls, PolledDescriptor, READABLE, socketError } from '../network/index.js';
import { SOCKET_OPTIONS } from '../system/index.js';
import { type AcceptTurn, TURN_CHECK_MS } from './accept-turn.js';

const { EAGAIN, ECONNABORTED, EINVAL } = constants.errno;
/** The maximum number of connections that a socket accepts in one event-loop iteration. */
const ACCEPT_BATCH = 256;
/** The pause after an error such as EMFILE. Connections wait in the listen queue meanwhile. */
const RETRY_MS = 100;
/** Such errors are logged at most once in this time. */
const LOG_INTERVAL_MS = 60_000;
/** For a listening socket, this 32-bit word of `struct tcp_info` is the length of its queue (tcpi_unacked). */
const QUEUE_LENGTH_WORD = 6;

export interface PortAcceptorDeps {
  readonly calls: DescriptorCalls;
  readonly turn: AcceptTurn;
  readonly clock: Clock;
  readonly log: Logger;
  /** See `WorkerService.acceptDescriptor`. */
  accept(descriptor: number, onClosed: () => void): void;
}

/** A worker's side of a shared port. It accepts connections while the worker has the turn, until the port is closed. */
export class PortAcceptor {
  private readonly deps: PortAcceptorDeps;
  private readonly sockets: readonly PolledDescriptor[];
  private readonly checks: PeriodicTask;
  private readonly info = new Uint32Array(QUEUE_LENGTH_WORD + 1);
  private readonly infoBytes = new Uint8Array(this.info.buffer);
  private state: 'open' | 'paused' | 'closed' = 'open';
  private openCount = 0;
  private loggedMs = Number.NEGATIVE_INFINITY;

  /** @param descriptors the listening sockets of the port */
  constructor(descriptors: readonly number[], deps: PortAcceptorDeps) {
    this.deps = deps;
    this.sockets = descriptors.map(
      (descriptor) =>
        new PolledDescriptor(deps.calls, descriptor, () => {
          this.acceptQueued(descriptor);
          this.followTurn();
          return false;
        }),
    );
    const check = (): void => {
      deps.turn.check();
      this.followTurn();
    };
    this.checks = new PeriodicTask(deps.clock, TURN_CHECK_MS, check, { isAligned: true });
  }

  start(): void {
    if (this.deps.turn.isShared) this.checks.runNow();
    this.deps.turn.onPassed(() => this.followTurn());
  }

  private followTurn(): void {
    const events = this.state === 'open' && this.deps.turn.isHeld ? READABLE : 0;
    for (const socket of this.sockets) {
      const errno = socket.waitFor(events);
      if (errno < 0) this.pause(socketError('epoll_ctl', errno));
    }
  }

  private acceptQueued(listening: number): void {
    const { calls, turn } = this.deps;
    const length = this.queueLengthOf(listening);
    for (let taken = 0; taken < Math.min(length, ACCEPT_BATCH) && turn.keepOrPass(length - taken); taken++) {
      const result = calls.accept(listening);
      if (result >= 0) {
        turn.setAcceptedCount(++this.openCount);
        this.deps.accept(result, this.onClosed);
      } else if (result !== -ECONNABORTED) {
        // A socket that has been shut down does not listen any more.
        if (result === -EINVAL) this.state = 'closed';
        else if (result !== -EAGAIN) this.pause(socketError('accept', result));
        return;
      }
    }
  }

  /** At least 1, because the socket is readable. Some sandboxes do not report the length. */
  private queueLengthOf(listening: number): number {
    const errno = this.deps.calls.getOption(listening, ...SOCKET_OPTIONS.tcpInfo, this.infoBytes);
    return errno < 0 ? 1 : Math.max(1, this.info[QUEUE_LENGTH_WORD]!);
  }

  private readonly onClosed = (): void => this.deps.turn.setAcceptedCount(--this.openCount);

  private pause(error: Error): void {
    const { clock, log } = this.deps;
    if (clock.monotonicMs() - this.loggedMs >= LOG_INTERVAL_MS) {
      this.loggedMs = clock.monotonicMs();
      log.warn('a connection could not be accepted', { error });
    }
    if (this.state !== 'open') return;
    this.state = 'paused';
    clock.setTimer(RETRY_MS, () => {
      if (this.state === 'paused') this.state = 'open';
      this.followTurn();
    });
  }
}
