import { blake3 } from '@rfs/base/checksum';
import { type Clock, PeriodicTask } from '@rfs/base/env';
import { orThrow } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import type { RaftGroup } from '@rfs/namenode/consensus/replicator';
import { CommandKind, type CommandMessage, rangerPoliciesOf, type StateMachine } from '@rfs/namenode/namespace';
import type { Proposer } from '@rfs/namenode/runtime';
import {
  compileRangerPolicies,
  type DocumentKind,
  type JsonObjectReader,
  type PluginSettings,
} from '../policies/index.js';
import type { ActiveDocument, PolicySource } from '../sources/index.js';

/** The maximum retry interval while the Raft log has no policies yet, during which users are denied access. */
const FIRST_RETRY_MS = 2000;
/** The deadline for reading one document. */
const READ_TIMEOUT_MS = 60_000;

type Command = CommandMessage<typeof CommandKind.SET_POLICIES>;

export interface PollerDeps {
  readonly group: Pick<RaftGroup, 'leading' | 'watch'>;
  readonly machine: Pick<StateMachine, 'tree' | 'federation'>;
  readonly proposer: Pick<Proposer, 'proposeInternal'>;
  readonly clock: Clock;
  readonly log: Pick<Logger, 'info' | 'warn' | 'error'>;
}

export interface PollerSettings {
  /** If undefined, the policies are removed from the Raft log. */
  readonly source: PolicySource | undefined;
  readonly intervalMs: number;
  readonly plugin: Omit<PluginSettings, 'utcOffsetMs'>;
}

/** The documents of a poll, and the policies derived from them. */
interface Polled {
  readonly documents: ReadonlyMap<DocumentKind, JsonObjectReader>;
  readonly utcOffsetMs: number;
  readonly command: Command;
}

/** False for an additional nameservice of a federation. It receives its policies from the root nameservice. */
export function isRootNameservice({ federation }: PollerDeps['machine']): boolean {
  return (federation?.self ?? ROOT_GROUP) === ROOT_GROUP;
}

/**
 * While this node leads the root nameservice, it reads the policies at an interval and puts each new version into the log. A poll counts only if
 * all its documents are valid. After any error the log keeps what it has.
 */
export class PolicyPoller {
  /** Why the last poll has failed; undefined after a successful one. */
  error: string | undefined;
  failureCount = 0;
  private readonly deps: PollerDeps;
  private readonly settings: PollerSettings;
  private readonly unwatch: () => void;
  /** The last poll whose policies the log has accepted. */
  private polled: Polled | undefined;
  private readonly active = new Map<DocumentKind, ActiveDocument>();
  private readonly polling: PeriodicTask;
  private isLeader = false;

  constructor(deps: PollerDeps, settings: PollerSettings) {
    this.deps = deps;
    this.settings = settings;
    const { intervalMs } = settings;
    const pauseMs = (): number =>
      deps.machine.tree.authorizer === undefined ? Math.min(intervalMs, FIRST_RETRY_MS) : intervalMs;
    this.polling = new PeriodicTask(deps.clock, pauseMs, ({ signal }) => this.run(signal), {
      onFailure: ({ message }) => this.failed(message),
    });
    this.unwatch = deps.group.watch(() => this.lead(deps.group.leading));
    this.lead(deps.group.leading);
  }

  close(): void {
    this.unwatch();
    this.lead(false);
  }

  private lead(isLeader: boolean): void {
    if (isLeader === this.isLeader) return;
    this.isLeader = isLeader;
    this.error = undefined;
    if (isLeader) this.polling.runNow();
    else this.polling.stop();
  }

  private async run(term: AbortSignal): Promise<void> {
    await this.poll(term);
    term.throwIfAborted();
    this.error = undefined;
    if (this.settings.source === undefined) this.polling.stop();
  }

  private failed(reason: string): void {
    this.failureCount++;
    if (reason !== this.error)
      this.deps.log.error('the access policies could not be updated; the previous policies stay in effect', { reason });
    this.error = reason;
  }

  /** Also throws if the log has refused the policies. */
  private async poll(term: AbortSignal): Promise<void> {
    const { machine, proposer, log } = this.deps;
    const { source } = this.settings;
    if (!isRootNameservice(machine)) return;
    const polled = source && (await this.read(source, term));
    const command = polled?.command ?? { digest: '' };
    term.throwIfAborted();
    const { digest } = command;
    const isNew = digest !== (rangerPoliciesOf(machine.tree)?.header.digest ?? '');
    const result = await new Promise((done) =>
      proposer.proposeInternal(CommandKind.SET_POLICIES, isNew ? command : { digest }, {
        applied: done,
        refused: done,
      }),
    );
    orThrow(result);
    if (polled !== undefined) this.activate(polled);
    const { version, warnings } = rangerPoliciesOf(machine.tree)?.engine.set ?? {};
    if (isNew) log.info('the access policies have changed', { version });
    if (isNew && warnings) log.warn('parts of the access policies have no effect', { warnings });
  }

  private activate(polled: Polled): void {
    this.polled = polled;
    const activatedMs = Math.floor(this.deps.clock.nowMs());
    for (const [kind, document] of polled.documents)
      if (this.active.get(kind)?.document !== document) this.active.set(kind, { document, activatedMs });
  }

  private async read(source: PolicySource, term: AbortSignal): Promise<Polled> {
    const before = this.polled;
    const documents = new Map<DocumentKind, JsonObjectReader>();
    const read = async (kind: DocumentKind): Promise<JsonObjectReader> => {
      const document = documents.get(kind) ?? (await this.readOne(source, kind, term));
      documents.set(kind, document);
      return document;
    };
    const utcOffsetMs = -new Date(this.deps.clock.nowMs()).getTimezoneOffset() * 60_000;
    let isSame = before?.utcOffsetMs === utcOffsetMs;
    for (const [kind, document] of before?.documents ?? []) isSame &&= (await read(kind)) === document;
    if (before !== undefined && isSame) return before;
    const pause = (): Promise<void> => new Promise((resume) => this.deps.clock.setTimer(0, resume));
    const set = await compileRangerPolicies(read, { ...this.settings.plugin, utcOffsetMs }, pause);
    const policies = Buffer.from(JSON.stringify(set));
    const command = { digest: Buffer.from(blake3(policies)).toString('hex'), policies };
    return { documents, utcOffsetMs, command };
  }

  private async readOne(source: PolicySource, kind: DocumentKind, term: AbortSignal): Promise<JsonObjectReader> {
    term.throwIfAborted();
    const reading = new AbortController();
    const abort = (): void => reading.abort(new Error(`no response within ${READ_TIMEOUT_MS / 1000} s`));
    const timer = this.deps.clock.setTimer(READ_TIMEOUT_MS, abort);
    term.addEventListener('abort', abort);
    try {
      return await source.read(kind, this.active.get(kind), reading.signal);
    } finally {
      timer.cancel();
      term.removeEventListener('abort', abort);
    }
  }
}
