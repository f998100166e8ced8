import type { Failure } from '@rfs/base/failure';
import type { Span } from '@rfs/base/tracing';
import { ANY_REQUEST_BYTES, type MessageOf, type Protocol } from '@rfs/protocol/rpc';
import type { ReplySink } from '@rfs/protocol/service';
import { peerAddress } from '../../consensus/replicator/index.js';
import { FederationProtocolMethods } from '../../generated/federation.js';
import type { NameserviceMember } from '../../generated/mounts.js';

/** The RPCs between the nameservices of a federation (proto/federation.proto). Most are served only by a leader. */
export const federationProtocol: Protocol<typeof FederationProtocolMethods> = {
  name: 'rfs.namenode.FederationProtocol',
  version: 1,
  methods: FederationProtocolMethods,
  // Most carry a client's call, a command, rows or the mount table.
  largeRequests: Object.fromEntries(Object.keys(FederationProtocolMethods).map((name) => [name, ANY_REQUEST_BYTES])),
};

export type FederationRpcMethod = keyof typeof FederationProtocolMethods;
export type FederationRpcRequest<M extends FederationRpcMethod> = MessageOf<
  (typeof FederationProtocolMethods)[M]['request']
>;
export type FederationRpcResponse<M extends FederationRpcMethod> = MessageOf<
  (typeof FederationProtocolMethods)[M]['response']
>;

/** The handler of each method. */
export type FederationRpcHandlers = {
  readonly [M in FederationRpcMethod]: (
    request: FederationRpcRequest<M>,
    sink: ReplySink<FederationRpcResponse<M>>,
    span?: Span,
  ) => void;
};

/** The connections to other namenodes of the federation. */
export interface FederationLinks {
  /**
   * Calls one namenode at its member port. ConnectException means that nothing was sent. After EOFException or
   * SocketTimeoutException it is unknown whether the call was executed. The bytes of a forwarded response are valid
   * only in `done`.
   */
  call<M extends FederationRpcMethod>(
    member: NameserviceMember,
    method: M,
    request: FederationRpcRequest<M>,
    done: (response: FederationRpcResponse<M> | Failure) => void,
    span?: Span,
  ): void;
  close(): void;
}

/** Describes a namenode by its RPC address alone. The member port is assumed to be the RPC port plus one. */
export function memberFromRpcAddress(rpc: string): NameserviceMember {
  return { name: rpc, rpc, http: '', peer: peerAddress({ rpc }) };
}

/** True if the call may or may not have been executed. */
export function isCallOutcomeUnknown({ code }: Failure): boolean {
  return code === 'EOFException' || code === 'SocketTimeoutException';
}

/** True if no leader has responded. */
export function isLeaderUnreachable(refusal: Failure): boolean {
  return isCallOutcomeUnknown(refusal) || refusal.code === 'ConnectException' || refusal.code === 'StandbyException';
}
