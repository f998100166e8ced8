import { inspect } from 'node:util';
import { readPrivateText, writePrivateFile } from '@rfs/base/disk';
import type { Disk } from '@rfs/base/env';
import type { EditOp } from '../apache/edits/index.js';
import { type ApacheEnv, type ApacheStorage, editsAfter, MissingEditsError } from '../apache/storage/index.js';

const TENTATIVE = 'tentative\n';

/**
 * Detects a rewritten edit log by recording one of the prepared store's last ops in a file. If Apache is reset to an
 * older image, or `namenode -recover` truncates its edits, it reuses transaction ids for ops that the store lacks.
 */
export class EditLogRewriteDetector {
  private readonly path: string;
  private readonly storage: ApacheStorage;
  private readonly env: ApacheEnv;

  constructor(path: string, storage: ApacheStorage, env: ApacheEnv) {
    this.path = path;
    this.storage = storage;
    this.env = env;
  }

  /** Yields the ops, and records the last one that has a path. Segment boundary ops are identical in every history. */
  async *following(ops: AsyncIterable<EditOp>): AsyncGenerator<EditOp> {
    let last: EditOp | undefined;
    const isFirst = readPrivateText(this.path) === undefined;
    for await (const op of ops) {
      if ('path' in op || (isFirst && last === undefined)) last = op;
      yield op;
    }
    if (last !== undefined) writePrivateFile(this.path, formatOp(last));
  }

  /** Yields ops that a recovery of Apache's journal may still discard. A store that contains one is never reused. */
  async *tentatively(ops: AsyncIterable<EditOp>): AsyncGenerator<EditOp> {
    let isFirst = true;
    for await (const op of ops) {
      if (isFirst) writePrivateFile(this.path, TENTATIVE);
      isFirst = false;
      yield op;
    }
  }

  /** False if Apache's edits no longer have the op that is remembered. Throws StartRefused if they cannot be read. */
  async isUnchanged(): Promise<boolean> {
    const text = readPrivateText(this.path);
    if (text === undefined) return true;
    if (text === TENTATIVE) return false;
    try {
      for await (const op of editsAfter(this.storage, Number.parseInt(text, 10) - 1, 'committed', this.env))
        return formatOp(op) === text;
    } catch (error) {
      if (!(error instanceof MissingEditsError)) throw error;
    }
    return false;
  }

  forget(disk: Disk): void {
    if (disk.exists(this.path)) disk.removeSync(this.path);
  }
}

function formatOp(op: EditOp): string {
  return `${op.txid} ${inspect(op, { depth: null })}\n`;
}
