import type { Clock } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { Metrics } from '@rfs/base/metrics';
import type { AuthMethod } from '../service/index.js';

/** A caller who was refused before any call was executed. */
export interface FailedLogin {
  /** The endpoint, as the audit log names it: rpc, data, http, flight. */
  readonly protocol: string;
  /** The authentication method that the caller attempted. */
  readonly authMethod: AuthMethod;
  readonly clientAddress: string;
  /** Undefined when it is not known. */
  readonly user?: string | undefined;
  /** It must not contain a secret. */
  readonly cause: string;
}

/**
 * Unauthenticated clients must not be able to fill the disk or to rotate older lines out of the audit log. The counter
 * still includes every failure.
 */
const MAX_LINES_PER_SECOND = 20;
const MAX_CAUSE_LENGTH = 500;

/** Where the failed logins of all ports of a daemon go: a counter, the log, and the audit log if there is one. */
export class FailedLoginRecorder {
  private readonly counters: ReturnType<Metrics['counters']>;
  private readonly log: Logger;
  private readonly clock: Clock;
  private readonly audit: ((login: FailedLogin) => void) | undefined;
  private second = Number.NaN;
  private lines = 0;

  constructor(metrics: Metrics, log: Logger, clock: Clock, audit?: (login: FailedLogin) => void) {
    const help = 'Callers that failed authentication, or are not authorized for the protocol';
    this.counters = metrics.counters('rfs_failed_logins_total', help, 'protocol');
    // A series that exists from the start shows its first failure as an increase.
    this.counters.of('rpc');
    this.log = log;
    this.clock = clock;
    this.audit = audit;
  }

  record(login: FailedLogin): void {
    this.counters.of(login.protocol).count++;
    const second = Math.floor(this.clock.monotonicMs() / 1000);
    this.lines = second === this.second ? this.lines + 1 : 1;
    this.second = second;
    if (this.lines > MAX_LINES_PER_SECOND) return;
    const short = { ...login, cause: login.cause.slice(0, MAX_CAUSE_LENGTH) };
    if (this.lines === 1) this.log.warn('a login failed', short);
    this.audit?.(short);
  }
}
