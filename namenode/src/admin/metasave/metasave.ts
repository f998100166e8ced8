import { basename, join } from 'node:path';
import { hasErrorCode } from '@rfs/base/disk';
import type { Clock, Disk } from '@rfs/base/env';
import { failure } from '@rfs/protocol/exceptions';
import type { BlockManager } from '../../blocks/index.js';
import type { CallDeclarations } from '../../clients/index.js';
import { checkSuperuser, type StateMachine } from '../../namespace/index.js';
import type { ClientWorkScheduler } from '../../runtime/index.js';
import { MetaSaveDump } from './dump.js';

export interface MetaSaveDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly scheduler: ClientWorkScheduler;
  readonly metaFiles: MetaSaveDirectory;
  readonly clock: Clock;
}

const utf8 = new TextEncoder();

/** The directory for dump files that operators request. It is the log directory. */
export class MetaSaveDirectory {
  private readonly disk: Disk;
  private readonly directory: string;

  constructor(disk: Disk, directory: string) {
    this.disk = disk;
    this.directory = directory;
  }

  /** Replaces a file. `done` gets the error, or null. */
  write(name: string, text: string, done: (error: Error | null) => void): void {
    const path = join(this.directory, name);
    // The old file is removed. Truncating it would block the event loop until the change is durable.
    this.disk.remove(path, (error) => {
      if (error === null || hasErrorCode(error, 'ENOENT')) this.make(path, text, done);
      else done(error);
    });
  }

  private make(path: string, text: string, done: (error: Error | null) => void): void {
    try {
      this.disk.makeDirectory(this.directory);
      const file = this.disk.open(path);
      file.write([utf8.encode(text)], 0, (error) => {
        file.close();
        done(error);
      });
    } catch (error) {
      done(error instanceof Error ? error : new Error(String(error)));
    }
  }
}

function isFileName(text: string): boolean {
  return text !== '' && text !== '.' && text !== '..' && !text.includes('\0') && basename(text) === text;
}

/**
 * `dfsadmin -metasave`: writes the waiting work of the block manager to a file next to the log (FSNamesystem.metaSave).
 */
export const metaSaveCalls = {
  metaSave: {
    route: 'ANYWHERE',
    target: 'ALL',
    audit: { command: 'metaSave' },
    handler: (deps, { filename }, _context, caller, sink) => {
      const { machine, blocks, clock, scheduler, metaFiles } = deps;
      const denied = checkSuperuser(caller, 'metaSave');
      if (denied !== undefined) {
        sink.fail(denied);
        return;
      }
      // HDFS would accept a path that leads out of the directory.
      if (!isFileName(filename)) {
        sink.fail(failure('IOException', `'${filename}' is not the name of a file in the directory of the log`));
        return;
      }
      const wallMinusMonotonicMs = clock.nowMs() - clock.monotonicMs();
      const dump = new MetaSaveDump({ machine, blocks, wallMinusMonotonicMs }, (text) => {
        metaFiles.write(filename, text, (error) => {
          if (error === null) sink.reply({});
          else sink.fail(failure('IOException', `${filename} cannot be written: ${error.message}`));
        });
      });
      scheduler.addForClient(dump, (refusal) => sink.fail(refusal));
    },
  },
} satisfies CallDeclarations<MetaSaveDeps>;
