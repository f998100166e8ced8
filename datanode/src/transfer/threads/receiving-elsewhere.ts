import { assert } from '@rfs/base/assert';
import type { ReceiverOptions } from '../receiving/block-receiver.js';
import type { StoreLanding } from '../receiving/landing.js';
import type { Mirror } from '../receiving/mirror.js';
import type { Connection } from '../wire/connection.js';
import type { LentConnection } from '../wire/sockets.js';
import { errorOf, type Question, type Remark } from './messages.js';
import type { TaskUser, Thread } from './thread.js';

/** A replica that another thread receives. This thread keeps the replica's state and closes its files. */
export class ReceivingElsewhere implements TaskUser {
  /** Resolves when the replica has its final state, and rejects when the transfer has failed. */
  readonly done: Promise<void>;
  private readonly options: ReceiverOptions;
  private readonly mirror: Mirror | null;
  private readonly landing: StoreLanding;
  private readonly stopThere: () => void;
  private filesClosed = false;

  private constructor(
    thread: Thread,
    options: ReceiverOptions,
    mirror: Mirror | null,
    landing: StoreLanding,
    source: number,
    next: number | null,
  ) {
    this.options = options;
    this.mirror = mirror;
    this.landing = landing;
    const { format, acks, isOnlyReplica, syncOnClose } = options;
    const receive = {
      connection: lentWithData(options.source, source),
      idleLimitMs: options.source.idleLimitMs,
      mirror:
        mirror === null || next === null
          ? null
          : {
              ...lentWithData(mirror.connection, next),
              idleLimitMs: mirror.connection.idleLimitMs,
              readTimeoutMs: mirror.readTimeoutMs,
            },
      writer: landing.writer.lend(),
      format,
      acks,
      isOnlyReplica,
      syncOnClose,
    };
    const { ended, stop } = thread.run({ receive }, this);
    this.stopThere = stop;
    this.done = this.finish(ended);
  }

  /** Returns null when the connections cannot leave this thread. */
  static start(
    thread: Thread,
    options: ReceiverOptions,
    mirror: Mirror | null,
    landing: StoreLanding,
  ): ReceivingElsewhere | null {
    const source = options.source.lend();
    if (source === null) return null;
    const next = mirror?.connection.lend() ?? null;
    if (mirror === null || next !== null) {
      return new ReceivingElsewhere(thread, options, mirror, landing, source, next);
    }
    options.source.takeBack(true);
    return null;
  }

  /** ReplicaOwner: another operation needs the replica. */
  async stop(): Promise<void> {
    this.stopThere();
    await this.done.catch(() => undefined);
  }

  async answer(question: Question): Promise<null> {
    assert('settle' in question, 'a receiver has asked for a chunk');
    await this.closeFiles();
    await this.landing.settle(question.settle, question.syncFolder);
    return null;
  }

  remark(remark: Remark): void {
    if ('damaged' in remark) this.options.foundDamage?.();
    else if ('forwarded' in remark) Object.assign(this.mirror!.times, remark.forwarded);
    else this.landing.diskFailed(errorOf(remark.diskFailed));
  }

  sendAway(): void {
    this.options.source.reset();
    this.mirror?.connection.reset();
  }

  private async finish(ended: Promise<void>): Promise<void> {
    const { mirror, landing } = this;
    const { source } = this.options;
    try {
      await ended;
      source.takeBack(true);
      mirror?.connection.takeBack(true);
      mirror?.end();
    } catch (error) {
      source.takeBack(false);
      mirror?.connection.takeBack(false);
      try {
        await this.closeFiles().finally(() => landing.abandon());
      } catch (failure) {
        landing.diskFailed(failure as Error);
      }
      throw error;
    }
  }

  private async closeFiles(): Promise<void> {
    if (this.filesClosed) return;
    this.filesClosed = true;
    await this.landing.writer.close();
  }
}

/** What a thread needs to read from a connection: also the data that has already arrived here. */
function lentWithData({ inbound }: Connection, descriptor: number): LentConnection {
  return { descriptor, received: inbound.takeRest() };
}
