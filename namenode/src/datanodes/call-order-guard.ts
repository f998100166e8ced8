import { formatAddress } from '@rfs/base/address';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { DatanodeRegistrationProto } from '@rfs/protocol/messages';
import { type CallContext, compareCallIds } from '@rfs/protocol/service';

/** The fields of an RPC header that identify a call and its sender. */
export type CallOrigin = Pick<CallContext, 'clientId' | 'callId' | 'clientAddress'>;

/** Longer than a kernel retransmits, which is about 15 minutes with Linux's default of `tcp_retries2`. */
const MAX_CALL_DELAY_MS = 1_800_000;

interface LatestCall {
  readonly address: { readonly host: string; readonly port: number };
  /** True if no datanode had the address at the last `forgetUnused`. */
  isUnused: boolean;
  readonly datanodeUuid: string;
  readonly clientId: Uint8Array;
  callId: number;
}

/**
 * Refuses a datanode's call that a later one has overtaken. A kernel keeps retransmitting on a connection that its process
 * has closed, so an old report can arrive after a partition, and would restore a replica that was deleted since.
 * Apache's datanodes call from several threads, so their call IDs give no order, and are not checked.
 */
export class DatanodeCallOrderGuard {
  /** By the address of the data port. It outlives the block manager's datanodes, which a state transfer removes. */
  private readonly latest = new Map<string, LatestCall>();
  private nextSweepMs = 0;

  /**
   * Records a call, or returns an IOException if it is outdated or not from the process that has registered. A running
   * datanode registers again when it gets that exception.
   */
  admit(registration: DatanodeRegistrationProto, origin: CallOrigin): Failure | undefined {
    const latest = this.latestOf(registration, origin);
    if (latest === undefined) return undefined;
    const isOlder = compareCallIds(origin.callId, latest.callId) < 0;
    if (isOlder || !isSameProcess(origin, latest))
      return failure('IOException', 'A later call or registration of this datanode has overtaken this call');
    latest.callId = origin.callId;
    return undefined;
  }

  /** Runs `register`, unless the same process has made a later call. Only that process's calls are admitted afterwards. */
  register<T>(registration: DatanodeRegistrationProto, origin: CallOrigin, register: () => T | Failure): T | Failure {
    const latest = this.latestOf(registration, origin);
    const isKnownProcess = latest !== undefined && isSameProcess(origin, latest);
    const result = (isKnownProcess ? this.admit(registration, origin) : undefined) ?? register();
    if (isFailure(result)) return result;
    const { datanodeUuid } = registration.datanodeID;
    const clientId = Uint8Array.from(origin.clientId);
    const address = addressOf(registration, origin);
    this.latest.set(formatAddress(address), {
      address,
      isUnused: false,
      datanodeUuid,
      clientId,
      callId: origin.callId,
    });
    return result;
  }

  /**
   * Drops the record of an address once no datanode has had it for so long that no call can still be on its way.
   * @param nowMs monotonic
   */
  forgetUnused(hasDatanode: (ip: string, xferPort: number) => boolean, nowMs: number): void {
    if (nowMs < this.nextSweepMs) return;
    this.nextSweepMs = nowMs + MAX_CALL_DELAY_MS;
    for (const [key, latest] of this.latest) {
      const isUnused = !hasDatanode(latest.address.host, latest.address.port);
      if (isUnused && latest.isUnused) this.latest.delete(key);
      latest.isUnused = isUnused;
    }
  }

  private latestOf(registration: DatanodeRegistrationProto, origin: CallOrigin): LatestCall | undefined {
    const latest = this.latest.get(formatAddress(addressOf(registration, origin)));
    const isChecked = registration.rfsRelease !== undefined;
    return isChecked && latest?.datanodeUuid === registration.datanodeID.datanodeUuid ? latest : undefined;
  }
}

function addressOf({ datanodeID }: DatanodeRegistrationProto, origin: CallOrigin): LatestCall['address'] {
  return { host: origin.clientAddress, port: datanodeID.xferPort };
}

function isSameProcess(origin: CallOrigin, latest: LatestCall): boolean {
  return Buffer.compare(origin.clientId, latest.clientId) === 0;
}
