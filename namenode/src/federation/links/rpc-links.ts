import { requireAddress } from '@rfs/base/address';
import type { Failure } from '@rfs/base/failure';
import { ReachabilityLog } from '@rfs/base/network';
import type { Span } from '@rfs/base/tracing';
import { failure } from '@rfs/protocol/exceptions';
import { type LivenessProbe, ReconnectingRpcClient } from '@rfs/protocol/rpc';
import type { NameserviceMember } from '../../generated/mounts.js';
import type { RpcForwarderDeps } from '../../routing/index.js';
import {
  type FederationLinks,
  type FederationRpcMethod,
  type FederationRpcRequest,
  type FederationRpcResponse,
  federationProtocol,
} from './protocol.js';

const CONNECT_TIMEOUT_MS = 2000;
/** A call may wait for replicas or scan a large tree. */
const CALL_TIMEOUT_MS = 60_000;
/** The reconnect backoff, which is short because calls wait while the leader is being located. */
const BACKOFF = { firstMs: 20, maxMs: 200 };
/** Detects a hung leader. This nameservice is not notified when another one fails over. */
const LIVENESS: LivenessProbe = {
  silenceMs: 1000,
  responseMs: 2000,
  probe: (client, done, timeoutMs) => client.call(federationProtocol, 'status', {}, done, { timeoutMs, isProbe: true }),
};

/** One connection to each namenode that was called. */
export class FederationRpcLinks implements FederationLinks {
  private readonly deps: Pick<RpcForwarderDeps, 'clock' | 'log' | 'identity' | 'user' | 'secret'>;
  private readonly clients = new Map<string, ReconnectingRpcClient>();
  private closed = false;

  constructor(deps: FederationRpcLinks['deps']) {
    this.deps = deps;
  }

  call<M extends FederationRpcMethod>(
    { peer }: NameserviceMember,
    method: M,
    request: FederationRpcRequest<M>,
    done: (response: FederationRpcResponse<M> | Failure) => void,
    span?: Span,
  ): void {
    if (this.closed) done(failure('ConnectException', 'This namenode is stopping'));
    else this.clientOf(peer).call(federationProtocol, method, request, done, span && { span });
  }

  close(): void {
    this.closed = true;
    for (const client of this.clients.values()) client.close();
  }

  private clientOf(address: string): ReconnectingRpcClient {
    const { clock, log, identity, user, secret } = this.deps;
    const client =
      this.clients.get(address) ??
      new ReconnectingRpcClient(
        {
          ...requireAddress(address),
          clock,
          identity,
          user,
          secret,
          protocol: federationProtocol,
          connectTimeoutMs: CONNECT_TIMEOUT_MS,
          callTimeoutMs: CALL_TIMEOUT_MS,
          livenessProbe: LIVENESS,
          reachability: new ReachabilityLog(log, 'a namenode', { address }),
        },
        BACKOFF,
      );
    this.clients.set(address, client);
    return client;
  }
}
