import type { FederationState } from '@rfs/namenode/namespace';
import { isInRetryCache } from '../checkers/history.js';
import { callIdOf, type LoggedChange } from '../model/commands.js';
import { REFUSED_OUTCOME } from '../model/model-blocks.js';
import { assertInvariant } from '../world/invariant.js';

/** An attempt of a call that a group has decided. */
export interface CallAttemptOutcome {
  readonly group: string;
  readonly kind: number;
  /** 0 for the first attempt. */
  readonly attempt: number;
  readonly response: string;
  /** Each owner of a spread directory has its own times, so a call that sets them is carried out once in each. */
  readonly isPart: boolean;
  /** Every group must have this version of the shared attributes before the client gets the answer. */
  readonly attributesVersion: number;
}

/** Checks that a call is carried out at most once, in whichever groups it is tried, and that its client is told so. */
export class AtMostOnceChecker {
  /** By client and serial. */
  private readonly outcomes = new Map<string, CallAttemptOutcome[]>();

  /**
   * Returns false for an attempt of a call that was carried out before. It must not have changed anything. The exceptions
   * of guarantees.md are a first attempt that arrives after both its retry and a move of its path, and a removed nameservice.
   */
  isNew(
    change: LoggedChange,
    { group, kind, attempt, response, isPart }: CallAttemptOutcome,
    federation: FederationState | undefined,
  ): boolean {
    const removed = federation?.table.nameservices.filter(({ isRemoved }) => isRemoved).map(({ name }) => name);
    const isKnownHere = (before: CallAttemptOutcome): boolean =>
      before.group === group || !(isPart || before.isPart || (attempt === 0 && before.attempt > 0));
    const earlier = this.of(change).filter((before) => isKnownHere(before) && !removed?.includes(before.group));
    const remembered = earlier.filter((before) => before.kind === kind && isInRetryCache(before));
    // A group that has done a part of the call answers from its own cache.
    const done = remembered.find((before) => before.group === group) ?? remembered[0];
    if (done === undefined) return true;
    const isRight = done.group === group ? response === done.response : isNoChangeResponse(response);
    assertInvariant(
      isRight,
      'retry cache',
      () => `${nameOf(change)}: "${done.response}" in ${done.group}, "${response}" in ${group}`,
    );
    return false;
  }

  add(change: LoggedChange, outcome: CallAttemptOutcome): void {
    if (change.client >= 0) this.outcomes.set(nameOf(change), [...this.of(change), outcome]);
  }

  /**
   * A client got `respond`. `isVerdict` says that a participant of a procedure gave that answer while the client waited.
   * Returns undefined for such an answer, and for a refusal that never reached a log.
   */
  answered(call: Caller, response: string, isVerdict: boolean): CallAttemptOutcome | undefined {
    const outcomes = this.of(call);
    const found = outcomes.find((outcome) => outcome.response === response);
    const wasDone = outcomes.some((outcome) => isInRetryCache(outcome) && !isNoChangeResponse(outcome.response));
    assertInvariant(
      found !== undefined || (!wasDone && (isVerdict || response.startsWith(REFUSED_OUTCOME))),
      'acknowledged change',
      () => `${nameOf(call)} was answered with "${response}"; the logs have ${JSON.stringify(outcomes)}`,
    );
    return found;
  }

  private of(call: Caller): readonly CallAttemptOutcome[] {
    return this.outcomes.get(nameOf(call)) ?? [];
  }
}

type Caller = Pick<LoggedChange, 'client' | 'serial'>;

/** True for the answer to a call that has changed nothing. */
export function isNoChangeResponse(response: string): boolean {
  return response === 'false' || response.startsWith(REFUSED_OUTCOME);
}

function nameOf({ client, serial }: Caller): string {
  return `${serial % 2 === 0 ? '' : 'the second '}call ${callIdOf(serial)} of client ${client}`;
}
