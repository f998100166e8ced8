import { requireAddress } from '@rfs/base/address';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { Term } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import { callAsync, RpcClient } from '@rfs/protocol/rpc';
import type {
  DescribeGroupResponseProto,
  GroupClaimProto,
  JournalContinuationProto,
  ReadEntriesResponseProto,
} from '../../generated/raft.js';
import type { CommittedEntries } from '../journal/index.js';
import type { LogEntry, PeerId } from '../raft/index.js';
import { type CommittedEntryFetcher, peerAddress } from '../replicator/index.js';
import type { ActiveLeaderProbe } from './membership-manager.js';
import type { RaftPeerConnectionContext } from './peer.js';
import { MEMBER_CONNECTION_TIMEOUTS, type MemberRpcContext, peerProtocol, raftGroupProtocol } from './protocol.js';

/** Also limits the handshake, because callers wait for all members, and one of them may be frozen. */
const CALL_MS = 5000;

/** The response of the node at a member address to a `describe` request. */
export interface MemberDescribeResult {
  readonly address: string;
  readonly response: DescribeGroupResponseProto | Failure;
}

/** Sends `describe` requests to the member addresses in parallel. */
export function describeAllMembers(
  caller: MemberRpcContext,
  addresses: readonly string[],
): Promise<MemberDescribeResult[]> {
  return Promise.all(addresses.map(async (address) => ({ address, response: await describeMember(caller, address) })));
}

/** A probe that sends `describe` requests. */
export function createActiveLeaderProbe(caller: MemberRpcContext): ActiveLeaderProbe {
  return (member, done) =>
    void describeMember(caller, peerAddress(member)).then((response) => done(!isFailure(response) && response.leading));
}

function describeMember(caller: MemberRpcContext, address: string): Promise<DescribeGroupResponseProto | Failure> {
  return callMember(caller, address, (client) => callAsync(client, raftGroupProtocol, 'describe', {}));
}

/** Sends this member's claim to a member address, and returns the claim of the node there. */
export function exchangeRaftGroupClaims(
  caller: MemberRpcContext,
  address: string,
  claim: GroupClaimProto,
): Promise<GroupClaimProto | Failure> {
  return callMember(caller, address, (client) => callAsync(client, peerProtocol, 'exchangeClaims', claim));
}

/** Asks the node at a member address where the member `name` may continue its damaged journal. */
export function requestJournalContinuation(
  caller: MemberRpcContext,
  address: string,
  name: string,
): Promise<JournalContinuationProto | Failure> {
  return callMember(caller, address, (client) => callAsync(client, peerProtocol, 'continueJournal', { name }));
}

/** A fetcher that sends `readEntries` requests. */
export function createCommittedEntryFetcher(
  context: Pick<RaftPeerConnectionContext, 'self' | 'clusterId' | 'incarnationId'> & MemberRpcContext,
  addressOf: (id: PeerId) => string | undefined,
): CommittedEntryFetcher {
  return (to, range, done) => {
    const address = addressOf(to);
    if (address === undefined) {
      done(failure('ConnectException', `The address of member ${to} is unknown`));
      return;
    }
    const sender = { clusterId: context.clusterId(), from: context.self(), to, incarnationId: context.incarnationId() };
    const read = (client: RpcClient): Promise<CommittedEntries | Failure> =>
      new Promise((resolve) =>
        client.call(peerProtocol, 'readEntries', { sender, ...range }, (response) =>
          resolve(isFailure(response) ? response : copyEntries(response)),
        ),
      );
    void callMember(context, address, read).then(done);
  };
}

/** The data of a response is a view into a buffer that the connection may reuse. */
function copyEntries({ previousTerm, entries }: ReadEntriesResponseProto): CommittedEntries {
  const copies = entries.map((entry) => ({ ...entry, data: Buffer.from(entry.data) }));
  return { previousTerm: previousTerm as Term, entries: copies as unknown as LogEntry[] };
}

/** Makes calls to a member port over a dedicated connection. */
export function callMember<T>(
  { user, secret, identity, clock }: MemberRpcContext,
  address: string,
  use: (client: RpcClient) => Promise<T | Failure>,
): Promise<T | Failure> {
  const options = {
    ...requireAddress(address),
    user,
    secret,
    protocol: raftGroupProtocol,
    identity,
    clock,
    connectTimeoutMs: MEMBER_CONNECTION_TIMEOUTS.connectTimeoutMs,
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
