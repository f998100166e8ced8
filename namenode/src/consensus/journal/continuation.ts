// Continues a journal that no member can start from. A new segment skips a sequence number, so the next start finds a break
// in the chain, and begins the log after it. The old segments stay until that damage is dropped.

import type { Disk, Random } from '@rfs/base/env';
import type { PeerId } from '../raft/index.js';
import { JournalWriteBatch } from './batch.js';
import {
  encodeSegmentHeader,
  JOURNAL_ID_BYTES,
  JOURNAL_SEGMENT_HEADER_BYTES,
  type JournalSegmentHeader,
  journalSegmentFileName,
} from './format.js';
import type { LogResetPosition } from './headers.js';
import { writeJournalLossMarker } from './loss-marker.js';
import { listSegmentFiles, withIntactSegment } from './recovery.js';

/** What is left of a damaged journal. */
export interface JournalRemains {
  /** 0 if there are no segments. */
  readonly lastSequence: number;
  /** The newest intact header, if there is one. */
  readonly header: JournalSegmentHeader | undefined;
}

/** Examines the directory of a journal, which may have no segments. */
export function findJournalRemains(disk: Disk, directory: string): JournalRemains {
  const files = listSegmentFiles(disk, directory).reverse();
  let header: JournalSegmentHeader | undefined;
  for (const { path } of files) header ??= withIntactSegment(disk, path, (segment) => segment.header);
  return { lastSequence: files[0]?.sequence ?? 0, header };
}

/**
 * Makes the log of a journal that is not open begin after the committed entry `start`, and records that it has lost an
 * unknown number of writes. After a crash in between, the journal is still unusable, and the call can be repeated.
 */
export function continueJournalAfter(
  { disk, directory, random }: { readonly disk: Disk; readonly directory: string; readonly random: Random },
  remains: JournalRemains,
  start: { readonly owner: PeerId; readonly index: number; readonly term: number; readonly membership: Uint8Array },
  done: (error: Error | null) => void,
): void {
  const { owner, index, term, membership } = start as typeof start & LogResetPosition;
  const header: JournalSegmentHeader = {
    journalId: remains.header?.journalId ?? random.bytes(JOURNAL_ID_BYTES),
    owner,
    sequence: remains.lastSequence + 2,
    salt: random.uint32(),
    reset: false,
    previousIndex: index,
    previousTerm: term,
    hardState: { term, vote: owner, commit: index },
    previousLength: 0,
    membershipIndex: index,
    membership,
  };
  // A start does not use a segment without a frame.
  const batch = new JournalWriteBatch(JOURNAL_SEGMENT_HEADER_BYTES, JOURNAL_SEGMENT_HEADER_BYTES);
  batch.reset(JOURNAL_SEGMENT_HEADER_BYTES, header.salt);
  batch.finish(header.hardState, { term, lastIndex: index, lastTerm: term }, { index, data: membership });
  writeJournalLossMarker(disk, directory, 'unknown');
  const file = disk.openSynced(`${directory}/${journalSegmentFileName(header.sequence, index + 1)}`);
  file.write([encodeSegmentHeader(header), batch.written()], 0, (error) => {
    file.close();
    if (error === null) disk.syncDirectory(directory, done);
    else done(error);
  });
}
