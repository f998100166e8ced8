import { type Failure, isFailure } from '@rfs/base/failure';
import type { ClientService, Identity } from '@rfs/protocol/service';
import { type Callers, internalContext } from '../../clients/index.js';
import type { FsckDeps } from './deps.js';
import type { Rescuer } from './file-repair.js';
import { LOSS_REPORT } from './losses.js';
import { fsckOptions } from './options.js';
import { type FsckSettings, PART_REPORT, TextReport } from './report.js';
import { type FsckOutput, FsckRun } from './run.js';
import { checkWholeTree, type FsckParts } from './whole-tree.js';

/** A request to `/fsck`. */
export interface FsckRequest {
  readonly parameters: URLSearchParams;
  readonly identity: Identity;
  /** Set in a federation: the nameservices that run the check. */
  readonly parts?: FsckParts | undefined;
  /**
   * Set instead of `parts` if only this nameservice's partial result is requested. Returns a refusal once the ownership
   * of the path has changed.
   */
  readonly checkPart?: (() => Failure | undefined) | undefined;
}

/** Checks of the namespace for operators (`hdfs fsck`). They run in the background of the namenode. */
export class Fsck {
  private readonly deps: FsckDeps;
  private readonly callers: Pick<Callers, 'resolveIdentity'>;
  private readonly service: ClientService;
  private readonly settings: FsckSettings;
  private readonly rescue: Rescuer;

  constructor(
    deps: FsckDeps,
    callers: Pick<Callers, 'resolveIdentity'>,
    service: ClientService,
    settings: FsckSettings,
    rescue: Rescuer,
  ) {
    this.deps = deps;
    this.callers = callers;
    this.service = service;
    this.settings = settings;
    this.rescue = rescue;
  }

  /** Starts a check. Its text is written to `output` incrementally. */
  start({ parameters, identity, parts, checkPart }: FsckRequest, output: FsckOutput): void {
    const context = { ...internalContext(identity.user), ...identity };
    const options = fsckOptions(parameters);
    const source = options.blockIds === undefined ? options.path : `blocksIds=[${options.blockIds.join(', ')}]`;
    // HDFS's audit line for fsck has no protocol.
    this.deps.audit?.write('fsck', true, { ...context, protocol: 'null' }, source);
    const whole = options.losses ? LOSS_REPORT : new TextReport(this.deps, this.settings, options, identity);
    const report = checkPart ? PART_REPORT : whole;
    if (parts !== undefined) {
      void checkWholeTree(parts, options, report, output);
      return;
    }
    this.callers.resolveIdentity(identity, 'fsck', (caller) => {
      if (isFailure(caller)) {
        const text = `${caller.message}\n\nFsck on path '${options.path}' FAILED\n`;
        output.write(checkPart || options.losses ? report.ending({ kind: 'failed', message: caller.message }) : text);
        output.end();
        return;
      }
      const job = {
        options,
        caller,
        report,
        checkStep: () => this.deps.checkState?.() ?? checkPart?.(),
        context,
        service: this.service,
        rescue: this.rescue,
      };
      new FsckRun(this.deps, this.settings, job, output).schedule();
    });
  }
}
