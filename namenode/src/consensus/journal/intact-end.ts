// A segment with damage in its middle is used from the first write after the damage. The entries before that write count
// as compacted, so the caller must check that they are committed.

import { ByteReader } from '@rfs/base/bytes';
import { crc32c } from '@rfs/base/checksum';
import type { LogIndex } from '@rfs/base/ids';
import { LogEntryKind } from '../raft/index.js';
import { JournalCorruption, orJournalCorruption } from './corruption.js';
import type { JournalSegment } from './extents.js';
import { JournalFrameReader } from './frames.js';
import { visitJournalRecords } from './records.js';
import { JournalSegmentContent } from './segment.js';

/**
 * Reads a segment as `JournalSegmentContent.scan` does, and sets its end. After damage, the content and its `segment`
 * describe only the intact end of the file. Throws JournalCorruption if there is none.
 */
export function scanIntactEnd(whole: JournalSegment, cutTail: boolean): JournalSegmentContent {
  for (let segment = whole; ;) {
    const content = new JournalSegmentContent(segment);
    const end = orJournalCorruption(() => content.scan(cutTail));
    if (!(end instanceof JournalCorruption)) {
      segment.end = end;
      return content;
    }
    segment = partAfter(end, segment, content.memberships.at(-1)?.data ?? segment.header.membership);
  }
}

/**
 * The part of a segment after the first write that ends behind the damage with a known membership. Its header has no commit
 * index and a used vote, because the damage may hide a hard state. Throws the damage if there is no such write.
 * @param before the data of the newest membership entry before the damage
 */
function partAfter(damage: JournalCorruption, segment: JournalSegment, before: Uint8Array): JournalSegment {
  const reader = new JournalFrameReader(segment, damage.offset, segment.end);
  const cause = segment.intactEnd?.cause ?? damage;
  let membership = before;
  for (const { summary, membershipChecksum, end, isIntact } of reader.intactHeaders()) {
    if (isIntact) membership = membershipIn(reader) ?? membership;
    if (summary.term === 0 || membership.length === 0 || membershipChecksum !== crc32c(membership)) continue;
    const header = {
      ...segment.header,
      previousIndex: summary.lastIndex,
      previousTerm: summary.lastTerm,
      hardState: { term: summary.term, vote: segment.header.owner, commit: 0 as LogIndex },
      membershipIndex: summary.lastIndex,
      membership,
    };
    return { ...segment, header, intactEnd: { position: end, cause } };
  }
  throw cause;
}

/** The data of the last membership entry in the reader's current frame. */
function membershipIn({ buffer, contentStart, contentEnd, records }: JournalFrameReader): Uint8Array | undefined {
  let membership: Uint8Array | undefined;
  visitJournalRecords(new ByteReader(buffer, contentStart, contentEnd), records, {
    entry: (_index, _term, kind, start, end) => {
      if (kind === LogEntryKind.membership) membership = Uint8Array.from(buffer.subarray(start, end));
      return true;
    },
    hardState: () => undefined,
  });
  return membership;
}
