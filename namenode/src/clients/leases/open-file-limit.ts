import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { type CallContext, hasCallId } from '@rfs/protocol/service';
import { MAX_PRINCIPAL_NAME_LENGTH, type StateMachine } from '../../namespace/index.js';
import { retryCacheClientIdOf } from '../../runtime/index.js';

/** A user's files are counted again after this many calls, or after as many as they have clients if that is more. */
const MIN_CALLS_PER_COUNT = 1024;
/** The minimum interval between counts for a user at the limit, whose every call would otherwise cause a count. */
const RECOUNT_MS = 100;
/** A client without open files is forgotten after this long. Its first file may not be applied yet. */
const FORGET_MS = 10_000;
const MIN_USERS_PER_SWEEP = 1024;

type Machine = Pick<StateMachine, 'wasExecuted'> & { readonly leases: { fileCountOf(holder: string): number } };

interface Writer {
  /** The user's lease holders, each with the time of its last call. */
  readonly holders: Map<string, number>;
  /** How many files the user may open before the next count. */
  allowance: number;
  /** No count is made before this time. */
  nextCountMs: number;
}

/**
 * Limits the number of files that each user has open for writing. The log records a file's lease holder but not its
 * user, so the leader learns each holder's user from the calls. A new leader knows them after one renewal of each
 * lease.
 */
export class PerUserOpenFileLimiter {
  private readonly writers = new Map<string, Writer>();
  private readonly machine: Machine;
  private readonly clock: Clock;
  private readonly maxFiles: number;
  private sweepAtUsers = MIN_USERS_PER_SWEEP;

  constructor(machine: Machine, clock: Clock, maxFiles: number) {
    this.machine = machine;
    this.clock = clock;
    this.maxFiles = maxFiles;
  }

  /** Records that a user has renewed the lease of a holder. */
  renewed(user: string, holder: string): void {
    const files = this.machine.leases.fileCountOf(holder);
    if (files === 0) return;
    const nowMs = this.clock.monotonicMs();
    const writer = this.writerOf(user, nowMs);
    if (!writer.holders.has(holder)) writer.allowance -= files;
    writer.holders.set(holder, nowMs);
  }

  /** Counts a file that a user wants to open, or refuses it with IOException. Calls in flight can exceed the limit. */
  admit(context: CallContext, holder: string): Failure | undefined {
    // The command is refused for such a name.
    if (holder.length > MAX_PRINCIPAL_NAME_LENGTH) return undefined;
    const { user, receivedMs: nowMs = this.clock.monotonicMs() } = context;
    const writer = this.writerOf(user, nowMs);
    if (writer.allowance <= 0 && nowMs >= writer.nextCountMs) {
      const room = this.maxFiles - this.count(writer, nowMs);
      writer.allowance = Math.min(room, Math.max(MIN_CALLS_PER_COUNT, writer.holders.size));
      if (room <= 0 && writer.holders.size > MIN_CALLS_PER_COUNT) writer.nextCountMs = nowMs + RECOUNT_MS;
    }
    if (writer.allowance <= 0) {
      if (hasCallId(context) && this.machine.wasExecuted(retryCacheClientIdOf(context), context.callId))
        return undefined;
      const limit = `${this.maxFiles} files open for writing (rfs.namenode.open-files.max-per-user)`;
      return failure('IOException', `The user ${user} has ${limit}. Close some of them first`);
    }
    writer.allowance--;
    writer.holders.set(holder, nowMs);
    return undefined;
  }

  private count({ holders }: Writer, nowMs: number): number {
    let files = 0;
    for (const [holder, seenMs] of holders) {
      const own = this.machine.leases.fileCountOf(holder);
      files += own;
      if (own === 0 && nowMs - seenMs > FORGET_MS) holders.delete(holder);
    }
    return files;
  }

  private writerOf(user: string, nowMs: number): Writer {
    const known = this.writers.get(user);
    if (known !== undefined) return known;
    if (this.writers.size >= this.sweepAtUsers) this.forgetIdleUsers(nowMs);
    const writer = { holders: new Map(), allowance: 0, nextCountMs: 0 };
    this.writers.set(user, writer);
    return writer;
  }

  private forgetIdleUsers(nowMs: number): void {
    for (const [user, writer] of this.writers) {
      if (this.count(writer, nowMs) === 0 && writer.holders.size === 0) this.writers.delete(user);
    }
    this.sweepAtUsers = Math.max(MIN_USERS_PER_SWEEP, 2 * this.writers.size);
  }
}
