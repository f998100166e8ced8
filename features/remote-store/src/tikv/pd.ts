import { PDMethods, type RequestHeader, type ResponseHeader } from '../generated/pd.js';
import type { Deadline } from './deadline.js';
import type { GrpcMethod, Transport } from './transport.js';

/** A timestamp is the time in ms since the epoch, followed by a counter of this many bits. */
export const TIMESTAMP_LOGICAL_BITS = 18n;

type Name = keyof typeof PDMethods;
type RequestOf<N extends Name> = Parameters<(typeof PDMethods)[N]['request']['encode']>[1];
type ResponseOf<N extends Name> = ReturnType<(typeof PDMethods)[N]['response']['decode']>;

/** Errors that no retry can change. PD identifies them only by their text, in the gRPC status or in the header. */
const FINAL_ERRORS: Partial<Record<Name, RegExp>> = {
  GetStore: /invalid store ID/,
  UpdateServiceGCSafePoint: /ErrDecreasingTxnSafePoint/,
};

/** The placement driver, which gives out timestamps and knows where the regions are. Calls go to its leader. */
export class PlacementDriverClient {
  private readonly transport: Transport;
  private readonly seeds: readonly string[];
  private members: readonly string[] = [];
  private leader: Promise<string> | undefined;
  /**
   * The cluster id from the first response. PD rejects calls with a different id, which detects a new cluster at the
   * same address.
   */
  private clusterId: bigint | undefined;
  private isClosed = false;

  /** @param seeds `host:port` of some members */
  constructor(transport: Transport, seeds: readonly string[]) {
    this.transport = transport;
    this.seeds = seeds;
  }

  /** A timestamp that is larger than all that were given out before this call, to anybody. */
  async timestamp(deadline: Deadline): Promise<bigint> {
    const { physical, logical = 0 } = (await this.call('Tso', { count: 1 }, deadline)).timestamp ?? {};
    if (physical === undefined) throw new Error('TiKV: PD responded without a timestamp');
    return (BigInt(physical) << TIMESTAMP_LOGICAL_BITS) + BigInt(logical);
  }

  /** Repeats the call until a leader responds without an error. After one of `FINAL_ERRORS`, the response is empty. */
  async call<N extends Name>(name: N, request: RequestOf<N>, deadline: Deadline): Promise<ResponseOf<N>> {
    for (let attempt = 0; !this.isClosed; attempt++) {
      this.leader ??= this.findLeader(deadline);
      const { leader } = this;
      try {
        return await this.callAt(await leader, name, request, deadline);
      } catch (error) {
        const { message } = error as Error;
        if (FINAL_ERRORS[name]?.test(message)) return {} as ResponseOf<N>;
        if (this.leader === leader) this.leader = undefined;
        await deadline.backOff(attempt, message);
      }
    }
    throw new Error('TiKV: the client is closed');
  }

  close(): void {
    this.isClosed = true;
  }

  private async findLeader(deadline: Deadline): Promise<string> {
    const findLeaderAt = async (address: string): Promise<string> => {
      const { header, members, leader } = await this.callAt(address, 'GetMembers', {}, deadline);
      const [url] = leader?.client_urls ?? [];
      if (url === undefined) throw new Error(`PD at ${address} knows no leader`);
      this.clusterId ??= header?.cluster_id;
      this.members = members.flatMap((member) => member.client_urls.map(addressOf));
      return addressOf(url);
    };
    try {
      return await Promise.any([...new Set([...this.seeds, ...this.members])].map(findLeaderAt));
    } catch (error) {
      throw new Error((error as AggregateError).errors.map(({ message }) => message).join('; '));
    }
  }

  private async callAt<N extends Name>(address: string, name: N, request: RequestOf<N>, deadline: Deadline) {
    const method: GrpcMethod<{ header?: RequestHeader | undefined }, { header?: ResponseHeader | undefined }> = {
      path: `/pdpb.PD/${name}`,
      // With the TSO microservice, PD responds to the end of this stream with an error.
      isStream: name === 'Tso',
      ...PDMethods[name as Name],
    };
    const header = { cluster_id: this.clusterId };
    const response = await this.transport.call(address, method, { ...request, header }, deadline.callTimeoutMs);
    const { error, cluster_id } = response.header ?? {};
    if (error?.type) throw new Error(`PD at ${address}: ${error.message ?? `error ${error.type}`}`);
    if (this.clusterId !== undefined && cluster_id !== this.clusterId) {
      throw new Error(`PD at ${address} belongs to cluster ${cluster_id}, and not to ${this.clusterId}`);
    }
    return response as ResponseOf<N>;
  }
}

function addressOf(url: string): string {
  return url.replace(/^https?:\/\/|\/$/g, '');
}
