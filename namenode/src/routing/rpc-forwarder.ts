import { requireAddress } from '@rfs/base/address';
import { ByteWriter, type Codec } from '@rfs/base/bytes';
import type { Clock } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { ReachabilityLog } from '@rfs/base/network';
import { failure, type HdfsFailure } from '@rfs/protocol/exceptions';
import { type ClusterSecret, protocols, ReconnectingRpcClient, type RpcClientIdentity } from '@rfs/protocol/rpc';
import { NO_STATE_ID } from '@rfs/protocol/service';
import { MEMBER_CONNECTION_TIMEOUTS } from '../consensus/peers/index.js';
import { peerAddress, type RaftGroup, type RaftMemberInfo } from '../consensus/replicator/index.js';
import type { ForwardedResponseProto } from '../generated/forward.js';
import { forwardedCallMessage, forwardProtocol } from './forward-protocol.js';
import type { RoutedCall } from './routed-call.js';
import type { ForwardCallback, LeaderForwarder } from './router.js';

/**
 * A call may wait for replicas or scan a large tree, so the timeout is long. When the leader changes, the calls to the
 * old leader fail earlier.
 */
const CALL_TIMEOUT_MS = 60_000;
/** While calls are held, the leader is sought continuously, so the delay between attempts is short. */
const BACKOFF = { firstMs: 20, maxMs: 200 };

export interface RpcForwarderDeps {
  readonly group: Pick<RaftGroup, 'self'>;
  readonly clock: Clock;
  readonly log: Logger;
  /** The identity of this namenode as a client of others. */
  readonly identity: RpcClientIdentity;
  /** The user that runs this namenode. */
  readonly user: string;
  readonly secret: ClusterSecret;
  /** Empty until the filesystem is known. Until then nothing is sent. */
  readonly clusterId: () => string;
}

/** The connection to the leader. All forwarded calls share it. */
export class RpcForwarder implements LeaderForwarder {
  inFlight = 0;
  private readonly deps: RpcForwarderDeps;
  private readonly writer = new ByteWriter(1024);
  private client: ReconnectingRpcClient | null = null;
  private address = '';
  private closed = false;

  constructor(deps: RpcForwarderDeps) {
    this.deps = deps;
  }

  forward(leader: RaftMemberInfo, call: RoutedCall, done: ForwardCallback): void {
    const clusterId = this.deps.clusterId();
    const client = this.clientOf(leader);
    if (client === null || clusterId === '') {
      done(failure('ConnectException', 'The active namenode cannot be reached'), NO_STATE_ID);
      return;
    }
    const { writer } = this;
    const { span } = call.context;
    writer.reset();
    (protocols.client.methods[call.method].request as Codec<unknown>).encode(writer, call.request);
    // If the connection is not open yet, the message is kept until it is, so it must be copied.
    const request = client.connected ? writer.written() : writer.copy();
    this.inFlight++;
    client.call(
      forwardProtocol,
      'forward',
      forwardedCallMessage(clusterId, this.deps.group.self, call.method, request, call.context),
      (response: ForwardedResponseProto | HdfsFailure, seen) => {
        this.inFlight--;
        done(isFailure(response) ? response : response.response, seen);
      },
      span && { span },
    );
  }

  /**
   * Sends the leader the files that were read on this namenode, to update their access times. No caller waits for the
   * result.
   */
  touchAccessTimes(leader: RaftMemberInfo, inodeIds: number[]): void {
    const clusterId = this.deps.clusterId();
    const client = this.clientOf(leader);
    if (client === null || clusterId === '') return;
    const message = { clusterId, member: this.deps.group.self, inodeIds };
    client.call(forwardProtocol, 'touchAccessTimes', message, () => undefined);
  }

  setLeader(leader: RaftMemberInfo | undefined): void {
    if (this.client !== null && (leader === undefined || peerAddress(leader) !== this.address)) this.drop();
  }

  close(): void {
    this.closed = true;
    this.drop();
  }

  private drop(): void {
    const { client } = this;
    this.client = null;
    this.address = '';
    client?.close();
  }

  private clientOf(leader: RaftMemberInfo): ReconnectingRpcClient | null {
    const address = peerAddress(leader);
    if (this.client !== null && address === this.address) return this.client;
    this.drop();
    if (this.closed) return null;
    const { user, secret, identity, clock, log } = this.deps;
    this.address = address;
    this.client = new ReconnectingRpcClient(
      {
        ...requireAddress(address),
        user,
        secret,
        protocol: forwardProtocol,
        identity,
        clock,
        ...MEMBER_CONNECTION_TIMEOUTS,
        callTimeoutMs: CALL_TIMEOUT_MS,
        reachability: new ReachabilityLog(log, 'the leader', { address }),
      },
      BACKOFF,
    );
    return this.client;
  }
}
