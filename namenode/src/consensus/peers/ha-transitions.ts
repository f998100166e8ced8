import { requireAddress } from '@rfs/base/address';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { RpcClient } from '@rfs/protocol/rpc';
import { peerAddress, type RaftGroupView } from '../replicator/index.js';
import type { MembershipManager } from './membership-manager.js';
import { type MemberRpcContext, raftGroupProtocol } from './protocol.js';
import { waitForRaftGroupCondition } from './wait-for-group.js';

const CONNECT_MS = 1000;
const CALL_MS = 5000;

type Done = (refusal: Failure | undefined) => void;

/** Implements Hadoop's HA transitions to active and standby as transfers of Raft leadership. */
export class HaTransitions {
  private readonly group: RaftGroupView;
  private readonly membershipManager: MembershipManager;
  private readonly caller: MemberRpcContext;

  constructor(group: RaftGroupView, membershipManager: MembershipManager, caller: MemberRpcContext) {
    this.group = group;
    this.membershipManager = membershipManager;
    this.caller = caller;
  }

  get leading(): boolean {
    return this.group.leading;
  }

  /** Why this member cannot lead; undefined when it can. */
  get ineligibleReason(): string | undefined {
    const { members, self } = this.group;
    const own = members.find(({ id }) => id === self);
    if (own === undefined) return 'This node belongs to no group yet';
    return own.role === 'journal' ? 'A journal node cannot become the leader' : undefined;
  }

  /** See `RaftGroupView.fault`. */
  get fault(): string | undefined {
    return this.group.fault;
  }

  /**
   * Transfers leadership to another namenode, then calls `done`. If this namenode is not the leader, calls `done` at
   * once.
   */
  becomeStandby(done: Done): void {
    if (this.group.leading) this.membershipManager.transfer('', done);
    else done(undefined);
  }

  /** Makes this namenode the leader. `done` is called without a failure once it leads. */
  becomeActive(done: Done): void {
    if (this.group.leading) {
      done(undefined);
      return;
    }
    const { leader, self } = this.group;
    if (this.ineligibleReason !== undefined) done(failure('ServiceFailedException', this.ineligibleReason));
    else if (leader === undefined) done(failure('ServiceFailedException', 'The group has no leader now'));
    else this.request(peerAddress(leader), String(self), done);
  }

  private request(address: string, member: string, done: Done): void {
    const to = { ...this.caller, ...requireAddress(address), protocol: raftGroupProtocol };
    RpcClient.connect({ ...to, connectTimeoutMs: CONNECT_MS, callTimeoutMs: CALL_MS }, (client) => {
      if (!(client instanceof RpcClient)) {
        done(failure('ServiceFailedException', client.message));
        return;
      }
      client.call(raftGroupProtocol, 'transfer', { member }, (response) => {
        client.close();
        if (isFailure(response)) done(failure('ServiceFailedException', response.message));
        else this.awaitLead(done);
      });
    });
  }

  /** Waits until this newly elected member serves requests, which requires applying the first entry of its term. */
  private awaitLead(done: Done): void {
    if (this.group.leading) {
      done(undefined);
      return;
    }
    const isLeader = (): boolean => this.group.leading;
    waitForRaftGroupCondition(
      this.group,
      this.caller.clock,
      CALL_MS,
      isLeader,
      'This namenode was not elected in time',
      done,
    );
  }
}
