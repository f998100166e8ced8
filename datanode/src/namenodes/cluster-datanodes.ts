import type { Clock } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { type DatanodeIDProto, DatanodeReportTypeProto } from '@rfs/protocol/messages';
import { callAsync, protocols } from '@rfs/protocol/rpc';
import type { BlockPoolActor } from './block-pool-service.js';

/** An address that no namenode has listed for this long is removed when the next response arrives. */
const KEEP_MS = 10 * 60_000;

type Namenode = Pick<BlockPoolActor, 'name' | 'caller'>;

/**
 * The data transfer addresses of the cluster's datanodes, as listed by the namenodes. Callers choose the targets of
 * pipelines and copies, and a datanode must not send its tokens or a caller's data to any address outside this list.
 */
export class KnownDatanodeAddresses {
  private readonly namenodes: () => readonly Namenode[];
  private readonly clock: Pick<Clock, 'monotonicMs'>;
  private readonly log: Pick<Logger, 'warn'>;
  /** When each address was last listed, by `ip:port` and by `host:port`. */
  private readonly listedMs = new Map<string, number>();
  /** The pending request to each namenode. There is at most one. */
  private readonly pendingRequests = new Map<Namenode, Promise<void>>();
  /** True if an Apache namenode refuses to list its datanodes for this datanode. */
  private isListRefused = false;

  constructor(namenodes: () => readonly Namenode[], clock: Pick<Clock, 'monotonicMs'>, log: Pick<Logger, 'warn'>) {
    this.namenodes = namenodes;
    this.clock = clock;
    this.log = log;
  }

  /** True when a namenode knows a datanode with this data port. Only an unknown address waits for the namenodes. */
  async has(host: string, port: number): Promise<boolean> {
    const address = `${host}:${port}`;
    const listedMs = this.listedMs.get(address);
    if (listedMs !== undefined && this.clock.monotonicMs() - listedMs > KEEP_MS) {
      for (const namenode of this.namenodes()) void this.request(namenode);
    }
    const isKnown = () => this.isListRefused || this.listedMs.has(address);
    if (isKnown()) return true;
    return new Promise((resolve) => {
      const responses = this.namenodes().map(async (namenode) => {
        // The response to an earlier request may predate the registration of the target datanode.
        await this.pendingRequests.get(namenode);
        if (!isKnown()) await this.request(namenode);
        if (isKnown()) resolve(true);
      });
      void Promise.all(responses).then(() => resolve(false));
    });
  }

  private request(namenode: Namenode): Promise<void> {
    const query =
      this.pendingRequests.get(namenode) ??
      this.listOf(namenode).then((datanodes) => {
        this.pendingRequests.delete(namenode);
        if (datanodes !== undefined) this.note(datanodes);
      });
    this.pendingRequests.set(namenode, query);
    return query;
  }

  /** Requests the list of datanodes from a namenode. Returns undefined if the namenode does not provide it. */
  private async listOf({ name, caller }: Namenode): Promise<DatanodeIDProto[] | undefined> {
    const own = await callAsync(caller, protocols.datanode, 'rfsListDatanodes', {});
    if (!isFailure(own)) return own.datanodes;
    if (own.code !== 'RpcNoSuchMethodException') return undefined;
    const report = await callAsync(caller, protocols.client, 'getDatanodeReport', {
      type: DatanodeReportTypeProto.ALL,
    });
    if (!isFailure(report)) return report.di.map(({ id }) => id);
    if (report.code === 'AccessControlException') {
      this.isListRefused = true;
      const advice = "Make the datanode's user a superuser there, and restart the datanode";
      this.log.warn(`the namenode does not list its datanodes, so any target of a pipeline is accepted. ${advice}`, {
        namenode: name,
      });
    }
    return undefined;
  }

  private note(datanodes: readonly DatanodeIDProto[]): void {
    const nowMs = this.clock.monotonicMs();
    for (const { ipAddr, hostName, xferPort } of datanodes) {
      for (const host of [ipAddr, hostName]) this.listedMs.set(`${host}:${xferPort}`, nowMs);
    }
    for (const [address, listedMs] of this.listedMs) if (nowMs - listedMs > KEEP_MS) this.listedMs.delete(address);
  }
}
