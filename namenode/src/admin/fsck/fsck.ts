import { isFailure } from '@rfs/base/failure';
import type { CallContext, ClientService, Identity } from '@rfs/protocol/service';
import { type Callers, internalContext } from '../../clients/index.js';
import type { FsckDeps } from './deps.js';
import type { LossyFile, LostFound } from './lost-found.js';
import { fsckOptions } from './options.js';
import { type FsckOutput, FsckRun, type FsckSettings } from './run.js';

/** A request to `/fsck`. */
export interface FsckRequest {
  readonly parameters: URLSearchParams;
  readonly identity: Identity;
}

/** Checks of the namespace for operators (`hdfs fsck`). They run in the background of the namenode. */
export class Fsck {
  private readonly deps: FsckDeps;
  private readonly callers: Pick<Callers, 'resolveIdentity'>;
  private readonly service: ClientService;
  private readonly settings: FsckSettings;
  private readonly lostFound: Pick<LostFound, 'rescue'>;

  constructor(
    deps: FsckDeps,
    callers: Pick<Callers, 'resolveIdentity'>,
    service: ClientService,
    settings: FsckSettings,
    lostFound: Pick<LostFound, 'rescue'>,
  ) {
    this.deps = deps;
    this.callers = callers;
    this.service = service;
    this.settings = settings;
    this.lostFound = lostFound;
  }

  /** Starts a check. Its text is written to `output` incrementally. */
  start({ parameters, identity }: FsckRequest, output: FsckOutput): void {
    const { user, clientAddress: address } = identity;
    const context = { ...internalContext(user), ...identity };
    const options = fsckOptions(parameters);
    const source = options.blockIds === undefined ? options.path : `blocksIds=[${options.blockIds.join(', ')}]`;
    // In HDFS this line has no protocol.
    this.deps.audit?.write('fsck', true, { ...context, protocol: 'null' }, source);
    this.callers.resolveIdentity(identity, (caller) => {
      if (isFailure(caller)) {
        output.write(`${caller.message}\n\nFsck on path '${options.path}' FAILED\n`);
        output.end();
        return;
      }
      const remove = (path: string, done: (gone: boolean) => void): void => this.remove(path, context, done);
      const rescue = (file: LossyFile, done: (whole: boolean) => void): void => this.lostFound.rescue(file, user, done);
      const question = { options, caller, address, remove, rescue };
      new FsckRun(this.deps, this.settings, question, output).schedule();
    });
  }

  private remove(path: string, context: CallContext, done: (gone: boolean) => void): void {
    const request = { src: path, recursive: true };
    this.service.call('delete', request, context, {
      reply: () => done(true),
      fail: () => done(false),
    });
  }
}
