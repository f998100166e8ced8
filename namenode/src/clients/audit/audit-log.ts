import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { RowMiss } from '@rfs/base/store';
import type { CallContext, Identity, ReplySink } from '@rfs/protocol/service';
import type { FailedLogin } from '@rfs/protocol/users';
import {
  type FileStatus,
  formatPermissionMode,
  getFileInfo,
  INTERNAL_CALLER,
  InodeKind,
  liveOrSnapshotTreeAt,
  type StateMachine,
} from '../../namespace/index.js';
import { AuditTimestampFormatter, escapeJava, formatAuditLine } from './line.js';
import type { AuditRule } from './rule.js';

export interface AuditDeps {
  readonly machine: Pick<StateMachine, 'tree' | 'misses'>;
  readonly clock: Clock;
  /** Writes a line, including its line feed. Must not block. */
  readonly write: (line: string) => void;
}

export interface AuditSettings {
  /** Commands that are not logged (dfs.namenode.audit.log.debug.cmdlist). */
  readonly skipped: readonly string[];
  /**
   * The maximum length of a logged caller context; undefined if caller contexts are not logged
   * (hadoop.caller.context.*).
   */
  readonly contextLength: number | undefined;
}

type AnyRule = AuditRule<unknown, unknown>;

/** Writes who made which call, and whether they were allowed to, in the format of HDFS. */
export class AuditLog {
  /** Writes a line that another thread has formatted. */
  readonly append: AuditDeps['write'];
  private readonly deps: AuditDeps;
  private readonly skipped: ReadonlySet<string>;
  private readonly settings: AuditSettings;
  private readonly times = new AuditTimestampFormatter();

  constructor(deps: AuditDeps, settings: AuditSettings) {
    this.deps = deps;
    this.append = deps.write;
    this.skipped = new Set(settings.skipped);
    this.settings = settings;
  }

  /** Wraps a handler's reply sink, so that the call is logged once its result is known. */
  watch<Response>(
    rule: AnyRule | 'NONE',
    request: unknown,
    context: CallContext,
    sink: ReplySink<Response>,
  ): ReplySink<Response> {
    // The filesystem's own calls have no address.
    if (rule === 'NONE' || context.clientAddress === '') return sink;
    const shown = rule.shown === 'MOVED' ? this.shownAfterMove(request as Move) : undefined;
    return new WatchedCall(this, rule, request, context, sink as ReplySink<unknown>, shown);
  }

  /** Writes one line. `shown` is the path whose owner and permissions it contains. */
  write(
    command: string,
    allowed: boolean,
    context: Identity & Pick<CallContext, 'protocol' | 'callerContext' | 'span'>,
    source?: string,
    destination?: string,
    shown?: string,
  ): void {
    if (this.skipped.has(command)) return;
    const attributes = shown === undefined ? undefined : this.attributesOf(shown);
    const callerContext = this.contextText(context.callerContext);
    const time = this.times.format(this.deps.clock.nowMs());
    const line = formatAuditLine({ allowed, context, command, source, destination, attributes, callerContext });
    this.deps.write(`${time} INFO FSNamesystem.audit: ${line}`);
  }

  /** Writes a line with the command `login`. Its `src` is the cause. */
  writeFailedLogin({ user = 'null', cause, ...caller }: FailedLogin): void {
    this.write('login', false, { ...caller, user, realUser: undefined, callerContext: undefined }, cause);
  }

  private contextText(context: string | undefined): string | undefined {
    const { contextLength } = this.settings;
    if (contextLength === undefined || context === undefined || context === '') return undefined;
    return escapeJava(context).slice(0, contextLength);
  }

  private attributesOf(path: string): string | undefined {
    const status = this.statusOf(path);
    if (status === undefined) return undefined;
    return `${status.owner}:${status.group}:${formatPermissionMode(status.mode)}`;
  }

  /** Also undefined while a remote store is unavailable. The line is then written without attributes. */
  private statusOf(path: string): FileStatus | undefined {
    const status = this.deps.machine.misses.orMiss(() =>
      getFileInfo(liveOrSnapshotTreeAt(this.deps.machine.tree, path), INTERNAL_CALLER, path, false),
    );
    return status instanceof RowMiss || isFailure(status) ? undefined : status;
  }

  /** The path of a file or directory after a move. If the destination is a directory, the entry is moved into it. */
  private shownAfterMove({ src, dst }: Move): string {
    const into = this.statusOf(dst)?.kind === InodeKind.DIRECTORY;
    return into ? `${dst === '/' ? '' : dst}/${src.slice(src.lastIndexOf('/') + 1)}` : dst;
  }
}

interface Move {
  readonly src: string;
  readonly dst: string;
}

/** A call whose result is written to the audit log before the caller gets it. */
class WatchedCall implements ReplySink<unknown> {
  private readonly sink: ReplySink<unknown>;
  private readonly log: AuditLog;
  private readonly rule: AnyRule;
  private readonly request: unknown;
  private readonly context: CallContext;
  private readonly moved: string | undefined;

  constructor(
    log: AuditLog,
    rule: AnyRule,
    request: unknown,
    context: CallContext,
    sink: ReplySink<unknown>,
    moved: string | undefined,
  ) {
    this.log = log;
    this.rule = rule;
    this.request = request;
    this.context = context;
    this.sink = sink;
    this.moved = moved;
  }

  reply(response: unknown, stateId?: number): void {
    this.record(response);
    this.sink.reply(response, stateId);
  }

  fail(refusal: Failure, stateId?: number): void {
    if (refusal.code === 'AccessControlException') this.write(false, undefined);
    this.sink.fail(refusal, stateId);
  }

  /** The rules of the calls that can have an `EncodedResponse` do not inspect it. */
  private record(response: unknown): void {
    const { rule, request } = this;
    if (rule.lines !== undefined) {
      for (const { allowed, source } of rule.lines(request, response)) {
        this.log.write(rule.command as string, allowed, this.context, source);
      }
      return;
    }
    const allowed = rule.allowed === undefined ? true : rule.allowed(response);
    if (allowed !== undefined) this.write(allowed, response);
  }

  private write(allowed: boolean, response: unknown): void {
    const { rule, request } = this;
    const command = typeof rule.command === 'string' ? rule.command : rule.command(request);
    const source = rule.source?.(request, response);
    const destination = rule.destination?.(request, response);
    const shown = response === undefined ? undefined : this.shown(source, destination);
    this.log.write(command, allowed, this.context, source, destination, shown);
  }

  private shown(source: string | undefined, destination: string | undefined): string | undefined {
    switch (this.rule.shown) {
      case 'SOURCE':
        return source;
      case 'DESTINATION':
        return destination;
      case 'MOVED':
        return this.moved;
      default:
        return undefined;
    }
  }
}
