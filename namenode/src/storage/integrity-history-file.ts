import { join } from 'node:path';
import { crc32c } from '@rfs/base/checksum';
import { hasErrorCode, nodeDisk, readPrivateText, writePrivateFile } from '@rfs/base/disk';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { Logger } from '@rfs/base/log';
import { bootId } from '@rfs/base/system';
import {
  EMPTY_INTEGRITY_HISTORY,
  type IntegrityHistory,
  type IntegrityHistoryStore,
  integrityHistoryAtStart,
} from '../consensus/integrity/index.js';
import type { OfflineCommandEnv } from '../environment/index.js';
import { INTEGRITY_HISTORY_FILE } from './directories/files.js';

/** A member's IntegrityHistory in its name directory. Losing the file costs only a thorough check at the next start. */
export class IntegrityHistoryFile implements IntegrityHistoryStore {
  current: Readonly<IntegrityHistory>;
  private readonly path: string;
  private readonly log: Pick<Logger, 'warn'>;

  constructor(directory: string, log: Pick<Logger, 'warn'>) {
    this.path = join(directory, INTEGRITY_HISTORY_FILE);
    this.log = log;
    const text = readOrEmpty(this.path);
    const [json = ''] = text?.split('\n') ?? [];
    const expected = withCrc(json);
    this.current = {
      ...EMPTY_INTEGRITY_HISTORY,
      ...(text?.trimEnd() === expected.trimEnd() && JSON.parse(json)),
      ...(text !== undefined && text !== expected && { isDamaged: true }),
    };
  }

  /** Writes the file if anything has changed. */
  update(changes: Partial<IntegrityHistory>): void {
    const before = JSON.stringify(this.current);
    this.current = { ...this.current, ...changes };
    const json = JSON.stringify(this.current);
    if (json === before) return;
    try {
      writePrivateFile(this.path, withCrc(json));
    } catch (error) {
      // A full disk must not stop the member.
      this.log.warn('the integrity history could not be saved', { path: this.path, error });
      if (this.current.isDamaged) this.markDamaged();
    }
  }

  /** Cuts off the file's last newline, which needs no free space, and stands for `isDamaged`. */
  private markDamaged(): void {
    try {
      const length = Buffer.byteLength(readOrEmpty(this.path)?.trimEnd() ?? '');
      const file = nodeDisk.open(this.path);
      try {
        file.truncateSync(length);
      } finally {
        file.close();
      }
    } catch (error) {
      this.log.warn('the damage of the store could not be recorded', { path: this.path, error });
    }
  }
}

/** Replaces the history of a member that is not running. Unlike `update`, it throws the errors of the disk. */
export function writeIntegrityHistory(directory: string, history: IntegrityHistory): void {
  writePrivateFile(join(directory, INTEGRITY_HISTORY_FILE), withCrc(JSON.stringify(history)));
}

/** An unreadable file is empty, and so fails its checksum. */
function readOrEmpty(path: string): string | undefined {
  try {
    return readPrivateText(path);
  } catch (error) {
    if (hasErrorCode(error, 'EIO')) return '';
    throw error;
  }
}

function withCrc(json: string): string {
  return `${json}\n${crc32c(Buffer.from(json))}\n`;
}

/**
 * Records a start before the store is opened, which damage can turn into a crash, and a clean stop when `lifecycle`
 * closes. A start that is refused before any other update leaves the history as it was.
 */
export function openIntegrityHistory(
  directory: string,
  { clock, log }: OfflineCommandEnv,
  lifecycle: Lifecycle,
): IntegrityHistoryFile {
  const history = new IntegrityHistoryFile(directory, log);
  // Restoring this must also remove a field that the start has added.
  const before = { ...history.current, bootId: history.current.bootId };
  history.update(integrityHistoryAtStart(before, Math.floor(clock.nowMs()), bootId()));
  const atStart = history.current;
  lifecycle.add('integrity history', () => history.update(history.current === atStart ? before : { isRunning: false }));
  return history;
}
