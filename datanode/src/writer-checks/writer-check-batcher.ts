import type { Clock, Timer } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import { type RfsWriterCheckProto, RfsWriterStatusProto as WriterStatus } from '@rfs/protocol/messages';
import { callAsync, DEFAULT_REQUEST_BYTES, MAX_WRITER_CHECKS, protocols, type RpcCaller } from '@rfs/protocol/rpc';

/** A batch waits at most this long for the previous call, so a call that hangs does not add its timeout to later checks. */
const MAX_WAIT_MS = 250;
/** The most bytes of user names in a batch of several checks. The rest of a request is left for the blocks. */
const MAX_USER_BYTES = DEFAULT_REQUEST_BYTES / 2;

interface PendingCheck {
  readonly check: RfsWriterCheckProto;
  readonly resolve: (status: WriterStatus) => void;
}

/**
 * Sends checks of writers to one namenode. The checks that are requested while a call is in flight share the next call.
 * A check never takes the result of a call that was sent before it was requested, because the file may have been closed
 * in between.
 */
export class WriterCheckBatcher {
  private readonly clock: Clock;
  private readonly namenode: RpcCaller;
  /** The batch of the latest call, until that call ends. */
  private inFlight: readonly PendingCheck[] | undefined;
  private waiting: PendingCheck[] = [];
  private waitingUserBytes = 0;
  private deadline: Timer | undefined;

  constructor(clock: Clock, namenode: RpcCaller) {
    this.clock = clock;
    this.namenode = namenode;
  }

  /** Resolves to the namenode's status, or to UNDECIDED if the call fails. */
  request(check: RfsWriterCheckProto): Promise<WriterStatus> {
    const userBytes = Buffer.byteLength(check.user);
    if (this.waiting.length === MAX_WRITER_CHECKS || this.waitingUserBytes + userBytes > MAX_USER_BYTES)
      void this.flush();
    return new Promise((resolve) => {
      this.waiting.push({ check, resolve });
      this.waitingUserBytes += userBytes;
      if (this.inFlight === undefined) void this.flush();
      else this.deadline ??= this.clock.setTimer(MAX_WAIT_MS, () => void this.flush());
    });
  }

  private async flush(): Promise<void> {
    const batch = this.waiting;
    if (batch.length === 0) return;
    this.deadline?.cancel();
    this.deadline = undefined;
    this.waiting = [];
    this.waitingUserBytes = 0;
    this.inFlight = batch;
    await this.send(batch);
    if (this.inFlight !== batch) return;
    this.inFlight = undefined;
    void this.flush();
  }

  private async send(batch: readonly PendingCheck[]): Promise<void> {
    const { block, user } = batch[0]!.check;
    const request = { block, user, additionalChecks: batch.slice(1).map(({ check }) => check) };
    const response = await callAsync(this.namenode, protocols.datanode, 'rfsCheckWriter', request);
    const statuses = isFailure(response)
      ? batch.map(() => WriterStatus.UNDECIDED)
      : [response.status, ...response.additionalStatuses];
    for (const [at, pending] of batch.entries()) {
      const status = statuses[at];
      // A namenode of release 1.0 serves only the first check of a call.
      if (status === undefined) void this.send([pending]);
      else pending.resolve(status);
    }
  }
}
