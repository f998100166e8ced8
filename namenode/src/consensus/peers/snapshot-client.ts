import { requireAddress } from '@rfs/base/address';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import { RpcClient } from '@rfs/protocol/rpc';
import { decodeMembership, type PeerId, type RaftSnapshotMeta } from '../raft/index.js';
import type { RaftSnapshotChunk, RaftSnapshotOffer, RaftSnapshotTransport } from '../state-transfer/index.js';
import { MEMBER_CONNECTION_TIMEOUTS, type MemberRpcContext, raftSnapshotProtocol } from './protocol.js';

const READ_MS = 5000;
/** Timeout of an `offer` request. The source member must first create a snapshot and compute its digest. */
const OFFER_MS = 120_000;

export interface RaftSnapshotClientOptions extends MemberRpcContext {
  /** The host:port where a member accepts connections; undefined if unknown. */
  readonly addressOf: (id: PeerId) => string | undefined;
  /** The newest log version that this release supports. */
  readonly knownVersion: number;
}

/** Fetches snapshots from other members by RPC, on a separate connection that is reused for all chunks. */
export class RaftSnapshotClient implements RaftSnapshotTransport {
  private readonly options: RaftSnapshotClientOptions;
  private client: RpcClient | null = null;
  private connectedTo = '';
  private closed = false;

  constructor(options: RaftSnapshotClientOptions) {
    this.options = options;
  }

  offer(from: PeerId, index: LogIndex, done: (result: RaftSnapshotOffer | Failure) => void): void {
    this.with(from, done, (client) =>
      client.call(
        raftSnapshotProtocol,
        'offer',
        { index, knownVersion: this.options.knownVersion },
        (response) => {
          if (isFailure(response)) done(this.failed(client, response));
          else
            done({
              id: response.id,
              mark: markOf(response),
              lengthBytes: response.lengthBytes,
              digest: response.digest,
            });
        },
        { timeoutMs: OFFER_MS },
      ),
    );
  }

  read(from: PeerId, id: number, offset: number, done: (result: RaftSnapshotChunk | Failure) => void): void {
    this.with(from, done, (client) =>
      client.call(
        raftSnapshotProtocol,
        'read',
        { id, offset },
        (response) => done(isFailure(response) ? this.failed(client, response) : response),
        { timeoutMs: READ_MS },
      ),
    );
  }

  /** The entry before the oldest one in the journal of `from`. */
  journalStart(from: PeerId, done: (result: RaftSnapshotMeta | Failure) => void): void {
    this.with(from, done, (client) =>
      client.call(
        raftSnapshotProtocol,
        'journalStart',
        {},
        (response) => done(isFailure(response) ? this.failed(client, response) : markOf(response)),
        { timeoutMs: READ_MS },
      ),
    );
  }

  close(): void {
    this.closed = true;
    this.client?.close();
    this.client = null;
  }

  private with(from: PeerId, done: (failure: Failure) => void, use: (client: RpcClient) => void): void {
    const address = this.options.addressOf(from);
    if (address === undefined) {
      done(failure('ConnectException', `The address of member ${from} is unknown`));
      return;
    }
    if (this.client !== null && this.connectedTo === address) {
      use(this.client);
      return;
    }
    this.client?.close();
    this.client = null;
    const { user, secret, identity, clock } = this.options;
    const protocol = raftSnapshotProtocol;
    const options = {
      ...requireAddress(address),
      user,
      secret,
      protocol,
      identity,
      clock,
      ...MEMBER_CONNECTION_TIMEOUTS,
    };
    RpcClient.connect(options, (client) => {
      if (!(client instanceof RpcClient)) {
        done(client);
        return;
      }
      if (this.closed) {
        client.close();
        return;
      }
      this.client = client;
      this.connectedTo = address;
      use(client);
    });
  }

  /** Closes the connection after any failure except FileNotFoundException, so that the next call opens a new one. */
  private failed(client: RpcClient, reason: Failure): Failure {
    if (this.client === client && reason.code !== 'FileNotFoundException') {
      this.client = null;
      client.close();
    }
    return reason;
  }
}

function markOf(response: { index: number; term: number; membership: Uint8Array }): RaftSnapshotMeta {
  const { index, term, membership } = response;
  return { index: index as LogIndex, term: term as Term, membership: decodeMembership(Uint8Array.from(membership)) };
}
