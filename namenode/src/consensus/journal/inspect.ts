import type { Disk } from '@rfs/base/env';
import type { JournalLoss, PeerId } from '../raft/index.js';
import { JournalContents } from './contents.js';
import type { LogRange } from './has-entry.js';
import { readJournalLossMarkers } from './loss-marker.js';
import { recoverJournal } from './recovery.js';

/** The properties by which the journals of redundant name directories are compared. */
export interface JournalCopySummary {
  /** The journal's id in hexadecimal, which is the same in all copies. */
  readonly id: string;
  /** The number of the newest segment. */
  readonly sequence: number;
  /** The length of the newest segment. */
  readonly endBytes: number;
  readonly loss: JournalLoss | undefined;
  /** Equal for copies that have the same segments with the same lengths, and the same loss. */
  readonly fingerprint: string;
  readonly log: LogRange;
  readonly memberships: JournalContents['memberships'];
  readonly owner: PeerId;
  readonly damage: JournalContents['damage'];
}

/**
 * Recovers the journal in `directory`, checks all its frames, and closes it. Returns undefined if the directory has no
 * journal. Throws JournalCorruption.
 * @param skipsDamage the log may begin after damage, as at the start of a member
 */
export function inspectJournal(disk: Disk, directory: string, skipsDamage = false): JournalCopySummary | undefined {
  const log = new JournalContents(recoverJournal(disk, directory));
  const { active, segments } = log;
  if (active === undefined) return undefined;
  try {
    if (skipsDamage) log.verify(log.firstIndex);
    else if (log.damage !== undefined) throw log.damage.cause;
    while (log.readAhead(Number.POSITIVE_INFINITY));
  } finally {
    for (const { file } of segments) file.close();
  }
  const loss = readJournalLossMarkers(disk, directory);
  return {
    loss,
    id: Buffer.from(active.header.journalId).toString('hex'),
    sequence: active.header.sequence,
    endBytes: active.end,
    fingerprint:
      segments.map(({ header, end }) => `${header.sequence}.${header.salt}.${end}`).join() + JSON.stringify(loss),
    log,
    memberships: log.memberships,
    owner: active.header.owner,
    damage: log.damage,
  };
}
