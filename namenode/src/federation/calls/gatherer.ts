import { type Failure, FailureError, isFailure, orThrow } from '@rfs/base/failure';
import { hasSubcode } from '@rfs/protocol/exceptions';
import { OWNERS_CHANGED } from '../../admin/index.js';
import type { Nameservice } from '../../generated/mounts.js';
import {
  BUSY,
  type Federation,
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
 * Scatter-gather for the reads that are no calls of ClientProtocol: fsck, exports, events and the console's pages. It finds
 * leaders with `Leaders` and waits in `HeldCalls`, as the calls do. The caller brings the transport, because these answers
 * are streams. They may take hours, so their parts must agree in the `Scope` of the path, and not in the epoch.
 */
export class Gatherer {
  private readonly deps: GathererDeps;

  constructor(deps: GathererDeps) {
    this.deps = deps;
  }

  /** The number of nameservices, with the removed ones; 1 without a federation. */
  get count(): number {
    return this.deps.machine.federation?.table.nameservices.length || 1;
  }

  /** The numbers of those that can be asked. */
  get numbers(): number[] {
    return this.federation.numbers;
  }

  nameOf(nameservice: number): string {
    return this.federation.nameOf(nameservice);
  }

  /** Throws FailureError for a path whose place only its owner knows. */
  scopeOf(path: string): PathScope {
    if (/^\/+\.reserved\/+\.inodes/.test(path)) {
      throw new FailureError(needsOneNameservice(`${path} names an inode by its id. Use its path`));
    }
    return { ...scopeOf(this.federation, path), path };
  }

  /** Runs `work`, and again if it has failed because entries below the path have changed their owner. */
  gather<T>(path: string, user: string, work: (scope: PathScope) => Task<T>): Task<T> {
    return this.deps.held.repeat(
      user,
      () => work(this.scopeOf(path)),
      (refusal) => (hasSubcode(refusal, 'OWNERS_CHANGED') ? {} : undefined),
    );
  }

  /**
   * The answer of a nameservice's leader, which calls `beginPart`. Throws its refusal.
   * @param scope undefined for an answer that does not depend on owners
   */
  ask<T>(nameservice: number, scope: PathScope | undefined, user: string, send: Send<T>): Task<T> {
    return this.deps.held.repeat(
      user,
      () => this.askOnce(nameservice, scope, send),
      // If only the leader has other owners, one of the two tables is about to catch up.
      ({ code }) => (code === 'RetriableException' && this.checkOwners(scope) === undefined ? {} : undefined),
    );
  }

  /**
   * Like `checkPart`, before the first read of the tree. It also refuses while a prepared move or rename concerns the path.
   * One that is prepared later does no harm: the rows that it freezes were current after the scan had begun.
   */
  beginPart(scope: Pick<PathScope, 'path' | 'fingerprint'>): Failure | undefined {
    return this.checkPart(scope) ?? (isScopeFrozen(this.federation, scope.path) ? BUSY : undefined);
  }

  /**
   * Refuses to answer a part, unless this namenode leads and knows the same owners as the sender. Call it with each read
   * of the tree.
   */
  checkPart(scope: Pick<PathScope, 'path' | 'fingerprint'> | undefined): Failure | undefined {
    return this.deps.group.leading ? this.checkOwners(scope) : NOT_LEADING;
  }

  private get federation(): Federation {
    return this.deps.machine.federation as Federation;
  }

  private *askOnce<T>(number: number, scope: PathScope | undefined, send: Send<T>): Task<T> {
    orThrow(this.checkOwners(scope));
    const nameservice = this.federation.table.nameservices[number] as Nameservice;
    const answer = yield* this.deps.leaders.ask(nameservice, send);
    if (!isFailure(answer)) return answer;
    const refusal = isUnreachable(answer) ? unreachableNameservice(nameservice.name, answer) : answer;
    throw new FailureError(this.checkOwners(scope) ?? refusal);
  }

  private checkOwners(scope: Pick<PathScope, 'path' | 'fingerprint'> | undefined): Failure | undefined {
    const { federation } = this.deps.machine;
    if (scope === undefined) return undefined;
    return federation && scopeOf(federation, scope.path).fingerprint === scope.fingerprint ? undefined : OWNERS_CHANGED;
  }
}
