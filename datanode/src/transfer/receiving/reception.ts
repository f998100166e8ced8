import type { OpenForWrite, ReplicaStore, ReplicaUser } from '../../store/index.js';
import type { ReceivingElsewhere } from '../threads/receiving-elsewhere.js';
import type { TransferThreads } from '../threads/transfer-threads.js';
import { BlockReceiver, type ReceiverOptions } from './block-receiver.js';
import { type LandingPlan, StoreLanding } from './landing.js';
import type { Mirror } from './mirror.js';

export interface ReceptionOptions extends ReceiverOptions, LandingPlan {
  readonly store: ReplicaStore;
  /** The threads that may receive the data; null when it must happen here. */
  readonly threads: TransferThreads | null;
}

/** Receives one replica, on this thread or on another one. For the store, it is the user of the replica. */
export class Reception implements ReplicaUser {
  private readonly options: ReceptionOptions;
  private readonly here: BlockReceiver;
  private elsewhere: ReceivingElsewhere | null = null;
  private landing: StoreLanding | null = null;

  constructor(options: ReceptionOptions, hasMirror: boolean) {
    this.options = options;
    this.here = new BlockReceiver(options, hasMirror);
  }

  opened(opened: OpenForWrite): void {
    this.landing = new StoreLanding(this.options.store, opened, this.options);
    this.here.land(this.landing);
  }

  /** Receives all data. Resolves when the replica has its final state, and rejects when the transfer has failed. */
  async receive(mirror: Mirror | null): Promise<void> {
    const { here, landing } = this;
    const threads = landing === null || here.isFinished ? null : this.options.threads;
    this.elsewhere = threads?.receive(this.options, mirror, landing!) ?? null;
    try {
      if (this.elsewhere === null) here.start(mirror);
      await (this.elsewhere ?? here).done;
    } finally {
      threads?.received(landing!);
    }
  }

  stop(): Promise<void> {
    return this.elsewhere?.stop() ?? this.here.stop();
  }

  written(lengthBytes: number): void {
    this.here.written(lengthBytes);
  }

  failed(error: Error): void {
    this.here.failed(error);
  }
}
