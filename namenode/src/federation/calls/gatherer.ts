import { type Failure, FailureError, isFailure, orThrow } from '@rfs/base/failure';
import { hasSubcode } from '@rfs/protocol/exceptions';
import { OWNERS_CHANGED } from '../../admin/index.js';
import type { Nameservice } from '../../generated/mounts.js';
import {
  BUSY,
  type Federation,
  isInodeText,
  isScopeFrozen,
  needsOneNameservice,
  type Scope,
  scopeOf,
} from '../../namespace/index.js';
import type { Task } from '../../runtime/index.js';
import { isUnreachable, type Leaders, NOT_LEADING, type Send, unreachableNameservice } from '../links/index.js';
import type { HeldCalls } from './held-calls.js';

export interface GathererDeps {
  readonly machine: { readonly federation: Federation | undefined };
  readonly group: { readonly leading: boolean };
  readonly leaders: Leaders;
  readonly held: HeldCalls;
}

export interface PathScope extends Scope {
  readonly path: string;
}

/**
 * Scatter-gather for reads outside ClientProtocol: fsck, namespace exports, events and the console's pages. Like client
 * calls, these reads find leaders with `Leaders` and wait in `HeldCalls`. The caller provides the transport, because
 * the responses are streams. A stream may take hours, so the partial results must agree on the `Scope` of the path, not
 * on the epoch.
 */
export class Gatherer {
  private readonly deps: GathererDeps;

  constructor(deps: GathererDeps) {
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
  scopeOf(path: string): PathScope {
    if (isInodeText(path)) {
      throw new FailureError(needsOneNameservice(`${path} names an inode by its id. Use its path`));
    }
    return { ...scopeOf(this.federation, path), path };
  }

  /** Runs `work`, and retries it if it fails because entries below the path have moved to another nameservice. */
  gather<T>(path: string, user: string, work: (scope: PathScope) => Task<T>): Task<T> {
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
  request<T>(nameservice: number, scope: PathScope | undefined, user: string, send: Send<T>): Task<T> {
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
  beginPart(scope: Pick<PathScope, 'path' | 'fingerprint'>): Failure | undefined {
    return this.checkPart(scope) ?? (isScopeFrozen(this.federation, scope.path) ? BUSY : undefined);
  }

  /**
   * Rejects a request for a partial result, unless this namenode is the leader and sees the same owners as the sender.
   * Must be called for each read of the tree.
   */
  checkPart(scope: Pick<PathScope, 'path' | 'fingerprint'> | undefined): Failure | undefined {
    return this.deps.group.leading ? this.checkOwners(scope) : NOT_LEADING;
  }

  private get federation(): Federation {
    return this.deps.machine.federation as Federation;
  }

  private *requestOnce<T>(number: number, scope: PathScope | undefined, send: Send<T>): Task<T> {
    orThrow(this.checkOwners(scope));
    const nameservice = this.federation.table.nameservices[number] as Nameservice;
    const response = yield* this.deps.leaders.request(nameservice, send);
    if (!isFailure(response)) return response;
    const refusal = isUnreachable(response) ? unreachableNameservice(nameservice.name, response) : response;
    throw new FailureError(this.checkOwners(scope) ?? refusal);
  }

  private checkOwners(scope: Pick<PathScope, 'path' | 'fingerprint'> | undefined): Failure | undefined {
    const { federation } = this.deps.machine;
    if (scope === undefined) return undefined;
    return federation && scopeOf(federation, scope.path).fingerprint === scope.fingerprint ? undefined : OWNERS_CHANGED;
  }
}
