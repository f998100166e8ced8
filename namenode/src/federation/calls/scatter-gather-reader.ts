import { type Failure, FailureError, isFailure, orThrow } from '@rfs/base/failure';
import { hasSubcode } from '@rfs/protocol/exceptions';
import { PATH_OWNERSHIP_CHANGED_REFUSAL } from '../../admin/index.js';
import type { Nameservice } from '../../generated/mounts.js';
import {
  type FederationState,
  isReservedInodePath,
  isSubtreeFrozenByProcedure,
  type NameserviceScope,
  nameserviceScopeOf,
  needsOneNameserviceRefusal,
  PROCEDURE_BUSY_REFUSAL,
} from '../../namespace/index.js';
import type { Task } from '../../runtime/index.js';
import {
  isLeaderUnreachable,
  type NameserviceLeaderCache,
  NOT_LEADER_REFUSAL,
  type SendToNamenode,
  unreachableNameserviceRefusal,
} from '../links/index.js';
import type { CallBackoffQueue } from './call-backoff-queue.js';

export interface ScatterGatherReaderDeps {
  readonly machine: { readonly federation: FederationState | undefined };
  readonly group: { readonly leading: boolean };
  readonly leaders: NameserviceLeaderCache;
  readonly held: CallBackoffQueue;
}

export interface PathNameserviceScope extends NameserviceScope {
  readonly path: string;
}

/**
 * Scatter-gather for reads outside ClientProtocol: fsck, namespace exports, events and the console's pages. Like client
 * calls, these reads find leaders with `NameserviceLeaderCache` and wait in `CallBackoffQueue`. The caller provides the transport, because
 * the responses are streams. A stream may take hours, so the partial results must agree on the `NameserviceScope` of the path, not
 * on the epoch.
 */
export class ScatterGatherReader {
  private readonly deps: ScatterGatherReaderDeps;

  constructor(deps: ScatterGatherReaderDeps) {
    this.deps = deps;
  }

  /** The number of nameservices, including removed ones; 1 without a federation. */
  get count(): number {
    return this.deps.machine.federation?.table.nameservices.length || 1;
  }

  /** The numbers of the nameservices that are not removed. */
  get numbers(): number[] {
    return this.federation.numbers;
  }

  nameOf(nameservice: number): string {
    return this.federation.nameOf(nameservice);
  }

  /** The scope of a path. Throws FailureError for an inode path, which only the inode's owner can resolve. */
  scopeOf(path: string): PathNameserviceScope {
    if (isReservedInodePath(path)) {
      throw new FailureError(needsOneNameserviceRefusal(`${path} names an inode by its id. Use its path`));
    }
    return { ...nameserviceScopeOf(this.federation, path), path };
  }

  /** Runs `work`, and retries it if it fails because entries below the path have moved to another nameservice. */
  gather<T>(path: string, user: string, work: (scope: PathNameserviceScope) => Task<T>): Task<T> {
    return this.deps.held.repeat(
      user,
      () => work(this.scopeOf(path)),
      (refusal) => (hasSubcode(refusal, 'OWNERS_CHANGED') ? {} : undefined),
    );
  }

  /**
   * Requests a partial result from a nameservice's leader, which calls `beginPart`. Throws the leader's error.
   * @param scope undefined if the result does not depend on ownership
   */
  request<T>(
    nameservice: number,
    scope: PathNameserviceScope | undefined,
    user: string,
    send: SendToNamenode<T>,
  ): Task<T> {
    return this.deps.held.repeat(
      user,
      () => this.requestOnce(nameservice, scope, send),
      // If only the leader sees different owners, one of the two mount tables is about to catch up.
      ({ code }) => (code === 'RetriableException' && this.checkOwners(scope) === undefined ? {} : undefined),
    );
  }

  /**
   * Like `checkPart`, for use before the first read of the tree. Also fails while a prepared move or rename affects the
   * path. One that is prepared later is harmless: the rows that it freezes were current after the scan began.
   */
  beginPart(scope: Pick<PathNameserviceScope, 'path' | 'fingerprint'>): Failure | undefined {
    return (
      this.checkPart(scope) ??
      (isSubtreeFrozenByProcedure(this.federation, scope.path) ? PROCEDURE_BUSY_REFUSAL : undefined)
    );
  }

  /**
   * Rejects a request for a partial result, unless this namenode is the leader and sees the same owners as the sender.
   * Must be called for each read of the tree.
   */
  checkPart(scope: Pick<PathNameserviceScope, 'path' | 'fingerprint'> | undefined): Failure | undefined {
    return this.deps.group.leading ? this.checkOwners(scope) : NOT_LEADER_REFUSAL;
  }

  private get federation(): FederationState {
    return this.deps.machine.federation as FederationState;
  }

  private *requestOnce<T>(number: number, scope: PathNameserviceScope | undefined, send: SendToNamenode<T>): Task<T> {
    orThrow(this.checkOwners(scope));
    const nameservice = this.federation.table.nameservices[number] as Nameservice;
    const response = yield* this.deps.leaders.request(nameservice, send);
    if (!isFailure(response)) return response;
    const refusal = isLeaderUnreachable(response)
      ? unreachableNameserviceRefusal(nameservice.name, response)
      : response;
    throw new FailureError(this.checkOwners(scope) ?? refusal);
  }

  private checkOwners(scope: Pick<PathNameserviceScope, 'path' | 'fingerprint'> | undefined): Failure | undefined {
    const { federation } = this.deps.machine;
    if (scope === undefined) return undefined;
    return federation && nameserviceScopeOf(federation, scope.path).fingerprint === scope.fingerprint
      ? undefined
      : PATH_OWNERSHIP_CHANGED_REFUSAL;
  }
}
