import { getSystemErrorName } from 'node:util';
import { addon, type PollerFunctions, type SocketFunctions } from '../system/index.js';

/** The events that a descriptor can wait for (EPOLLIN and EPOLLOUT). */
export const READABLE = 1;
export const WRITABLE = 4;
/** The operations of epoll_ctl. */
const [ADD, DELETE, MODIFY] = [1, 2, 3];

/** The system calls for sockets on plain descriptors. */
export type DescriptorCalls = SocketFunctions & PollerFunctions;

/** Undefined without the native addon or its poller. Node.js's sockets are used then. */
export const descriptorCalls = addon?.startPoller === undefined ? undefined : (addon as DescriptorCalls);

/**
 * The error that Node.js reports when a system call on a socket fails.
 * @param errno the negative error number
 * @param peer the address and port, for `connect`
 */
export function socketError(syscall: string, errno: number, peer = ''): NodeJS.ErrnoException {
  const code = getSystemErrorName(errno);
  return Object.assign(new Error(`${syscall} ${code} ${peer}`.trimEnd()), { errno, code, syscall });
}

/** The descriptors of this thread that wait for an event. An id is never reused, unlike the number of a descriptor. */
const waiting = new Map<number, PolledDescriptor>();
let lastId = 0;
let isStarted = false;

function dispatch(id: number, events: number): boolean {
  return waiting.get(id)?.deliver(events) ?? false;
}

/** A descriptor whose events the event loop of this thread delivers, in each iteration for as long as they are true. */
export class PolledDescriptor {
  private readonly calls: PollerFunctions;
  private readonly descriptor: number;
  private readonly onReady: (events: number) => boolean;
  private readonly id = ++lastId;
  private events = 0;

  /**
   * @param onReady gets the awaited events that have occurred; after an error or a hang-up, all awaited events. If it
   * returns true, it is called again when the microtasks have run
   */
  constructor(calls: PollerFunctions, descriptor: number, onReady: (events: number) => boolean) {
    this.calls = calls;
    this.descriptor = descriptor;
    this.onReady = onReady;
  }

  /** Sets the events to wait for, which may be none. Returns 0, or a negative error number if nothing has changed. */
  waitFor(events: number): number {
    const { calls } = this;
    if (events === this.events) return 0;
    if (!isStarted) {
      const errno = calls.startPoller(dispatch);
      if (errno < 0) return errno;
      isStarted = true;
    }
    // A descriptor without events is removed, because epoll would still report its hang-up in each iteration.
    const operation = this.events === 0 ? ADD : events === 0 ? DELETE : MODIFY;
    const errno = calls.controlPoller(operation, this.descriptor, events, this.id);
    if (errno === 0) this.record(events);
    return errno;
  }

  /** Must be called when the descriptor is closed, which removes it from the kernel's list. */
  closed(): void {
    this.record(0);
  }

  /** Called by the poller. The awaited events may have changed since the kernel reported these. */
  deliver(events: number): boolean {
    const hasFailed = (events & ~(READABLE | WRITABLE)) !== 0;
    return this.onReady(hasFailed ? this.events : events & this.events);
  }

  private record(events: number): void {
    const wasIdle = waiting.size === 0;
    this.events = events;
    if (events === 0) waiting.delete(this.id);
    else waiting.set(this.id, this);
    if (wasIdle !== (waiting.size === 0)) this.calls.refPoller(wasIdle ? 1 : 0);
  }
}
