import { type Failure, isFailure } from '@rfs/base/failure';
import type { Span } from '@rfs/base/tracing';
import { failure, type HdfsFailure } from '@rfs/protocol/exceptions';
import type { GroupStatusProto } from '../../generated/federation.js';
import type { Nameservice, NameserviceMember } from '../../generated/mounts.js';
import { settleAllTasks, type Task, waitForCallback } from '../../runtime/index.js';
import {
  type FederationLinks,
  type FederationRpcMethod,
  type FederationRpcRequest,
  type FederationRpcResponse,
  isCallOutcomeUnknown,
  isLeaderUnreachable,
} from './protocol.js';

/** A restored mount table has no addresses. An outdated root group records none until it is recovered. */
const NO_ADDRESS = failure(
  'ConnectException',
  'its addresses are not known yet (after a restore, see "rfs federation recover")',
);

export const NOT_LEADER_REFUSAL = failure('StandbyException', 'This namenode does not lead its nameservice');

/** Sends a request to one namenode. Fails with the codes of `FederationLinks.call`, or with the namenode's error. */
export type SendToNamenode<Reply> = (member: NameserviceMember, done: (response: Reply | Failure) => void) => void;

/** Finds and caches the leader of each nameservice. */
export class NameserviceLeaderCache {
  private readonly links: FederationLinks;
  /** For each nameservice, the index of the member that is tried first. */
  private readonly guesses = new Map<string, number>();
  /** For each nameservice, the members that its leader last announced. */
  private readonly announced = new Map<string, readonly NameserviceMember[]>();

  constructor(links: FederationLinks) {
    this.links = links;
  }

  /** Calls the leader at its member port. See `request`. */
  call<M extends FederationRpcMethod>(
    nameservice: Nameservice,
    method: M,
    request: FederationRpcRequest<M>,
    span?: Span,
  ): Task<FederationRpcResponse<M> | Failure> {
    return this.request<FederationRpcResponse<M>>(nameservice, (member, done) =>
      this.links.call(member, method, request, done, span),
    );
  }

  /**
   * Sends a request to the leader. Each member is tried at most once, and the search stops once a member may have
   * executed the request.
   */
  *request<Reply>({ name, members: listed }: Nameservice, send: SendToNamenode<Reply>): Task<Reply | Failure> {
    let response: Reply | Failure = NO_ADDRESS;
    let members = listed.length > 0 ? listed : (this.announced.get(name) ?? []);
    let follower: NameserviceMember | undefined;
    const first = this.guesses.get(name) ?? 0;
    for (let tried = 0; tried < members.length; tried++) {
      const at = tried < listed.length ? (first + tried) % listed.length : tried;
      const member = members[at] as NameserviceMember;
      response = yield* waitForCallback<Reply | Failure>((done) => send(member, done));
      const isLeader = !isFailure(response) || !isLeaderUnreachable(response);
      this.guesses.set(name, isLeader ? at : at + 1);
      if (isLeader || isCallOutcomeUnknown(response as Failure)) break;
      if ((response as Failure).code === 'StandbyException') follower = member;
      if (tried === listed.length - 1) members = [...listed, ...(yield* this.unlisted(name, listed, follower))];
    }
    return response;
  }

  announce({ name, members }: Pick<Nameservice, 'name' | 'members'>): void {
    this.announced.set(name, members);
  }

  /** The nameservices that have announced themselves. */
  get announcedNames(): string[] {
    return [...this.announced.keys()];
  }

  /**
   * Finds members that the mount table does not list. A namenode may become the leader before the table has its
   * address, and the table learns addresses only from the leader's responses.
   */
  private *unlisted(
    name: string,
    listed: readonly NameserviceMember[],
    follower: NameserviceMember | undefined,
  ): Task<NameserviceMember[]> {
    const response =
      follower &&
      (yield* waitForCallback<GroupStatusProto | Failure>((done) =>
        this.links.call(follower, 'memberStatus', {}, done),
      ));
    const isIdentified = response !== undefined && !isFailure(response) && response.name === name;
    const members = isIdentified ? response.members : (this.announced.get(name) ?? []);
    return members.filter(({ peer }) => !listed.some((member) => member.peer === peer));
  }

  /** Calls every given namenode, whether or not it is the leader. */
  callAll<M extends FederationRpcMethod>(
    members: readonly NameserviceMember[],
    method: M,
    request: FederationRpcRequest<M>,
  ): Task<(FederationRpcResponse<M> | Failure)[]> {
    return settleAllTasks(
      members.map((member) =>
        waitForCallback<FederationRpcResponse<M> | Failure>((done) => this.links.call(member, method, request, done)),
      ),
    );
  }
}

/** The error that a client gets when a nameservice does not respond. */
export function unreachableNameserviceRefusal(name: string, { message }: Failure): HdfsFailure {
  return failure(
    'RetriableException',
    `No leader responds in the nameservice ${name}: ${message}. Start it. If it is lost, see "rfs federation --help"`,
    'UNREACHABLE_NAMESERVICE',
  );
}

/**
 * The error, if any, of a command sent to all members of a nameservice. Members that are down are ignored, unless all
 * are.
 */
export function findMemberBroadcastRefusal(name: string, responses: readonly unknown[]): Failure | undefined {
  const refusals = responses.filter((response): response is Failure => isFailure(response));
  const isDown = refusals.length === responses.length;
  return (
    refusals.find((each) => !isLeaderUnreachable(each)) ??
    (isDown ? refusals[0] && unreachableNameserviceRefusal(name, refusals[0]) : undefined)
  );
}
