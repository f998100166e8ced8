import { requireAddress } from '@rfs/base/address';
import type { Failure } from '@rfs/base/failure';
import { callAsync, RpcClient } from '@rfs/protocol/rpc';
import type { DescribeGroupResponseProto } from '../../generated/raft.js';
import { groupProtocol, MEMBER_TIMEOUTS, type MemberCaller } from './protocol.js';

/** Also limits the handshake, because callers wait for all members, and one of them may be frozen. */
const CALL_MS = 5000;

/** The response of the node at a member address to a `describe` request. */
export interface Description {
  readonly address: string;
  readonly response: DescribeGroupResponseProto | Failure;
}

/** Sends `describe` requests to the member addresses in parallel. */
export function describeAll(caller: MemberCaller, addresses: readonly string[]): Promise<Description[]> {
  return Promise.all(
    addresses.map(async (address) => ({
      address,
      response: await callMember(caller, address, (client) => callAsync(client, groupProtocol, 'describe', {})),
    })),
  );
}

/** Makes calls of the group protocol over a dedicated connection. */
export function callMember<T>(
  { user, secret, identity, clock }: MemberCaller,
  address: string,
  use: (client: RpcClient) => Promise<T | Failure>,
): Promise<T | Failure> {
  const options = {
    ...requireAddress(address),
    user,
    secret,
    protocol: groupProtocol,
    identity,
    clock,
    connectTimeoutMs: MEMBER_TIMEOUTS.connectTimeoutMs,
    handshakeTimeoutMs: CALL_MS,
    callTimeoutMs: CALL_MS,
  };
  return new Promise((resolve) => {
    RpcClient.connect(options, (client) => {
      if (!(client instanceof RpcClient)) {
        resolve(client);
        return;
      }
      void use(client).then((response) => {
        client.close();
        resolve(response);
      });
    });
  });
}
