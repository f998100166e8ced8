import { type Failure, isFailure } from '@rfs/base/failure';
import type { Span } from '@rfs/base/tracing';
import { failure, type HdfsFailure } from '@rfs/protocol/exceptions';
import type { Nameservice, NameserviceMember } from '../../generated/mounts.js';
import { settleAll, type Task, wait } from '../../runtime/index.js';
import {
  type FederationLinks,
  type GroupMethod,
  type GroupRequest,
  type GroupResponse,
  isUnanswered,
  isUnreachable,
} from './protocol.js';

const NO_LEADER = 'No leader answers in the nameservice';

/** Finds and remembers the leader of each nameservice. */
export class Leaders {
  private readonly links: FederationLinks;
  /** By nameservice, the position of the member that is asked first. */
  private readonly guesses = new Map<string, number>();

  constructor(links: FederationLinks) {
    this.links = links;
  }

  /** Calls the leader. Each member is tried at most once, and none after one that may have done the call. */
  *call<M extends GroupMethod>(
    { name, members }: Nameservice,
    method: M,
    request: GroupRequest<M>,
    span?: Span,
  ): Task<GroupResponse<M> | Failure> {
    let answer: GroupResponse<M> | Failure = failure('ConnectException', 'it has no namenode');
    const first = this.guesses.get(name) ?? 0;
    for (let tried = 0; tried < members.length; tried++) {
      const at = (first + tried) % members.length;
      const member = members[at] as NameserviceMember;
      answer = yield* wait<GroupResponse<M> | Failure>((done) => this.links.call(member, method, request, done, span));
      const isLeader = !isFailure(answer) || !isUnreachable(answer);
      this.guesses.set(name, isLeader ? at : at + 1);
      if (isLeader || isUnanswered(answer as Failure)) break;
    }
    return answer;
  }

  /** Calls each of the namenodes, whether it leads or not. */
  callAll<M extends GroupMethod>(
    members: readonly NameserviceMember[],
    method: M,
    request: GroupRequest<M>,
  ): Task<(GroupResponse<M> | Failure)[]> {
    return settleAll(
      members.map((member) =>
        wait<GroupResponse<M> | Failure>((done) => this.links.call(member, method, request, done)),
      ),
    );
  }
}

/** What a client is told when a nameservice has not answered. */
export function unreachableNameservice(name: string, { message }: Failure): HdfsFailure {
  return failure('RetriableException', `${NO_LEADER} ${name}: ${message}`);
}

export function isUnreachableNameservice({ message }: Failure): boolean {
  return message.startsWith(NO_LEADER);
}
