import { type ByteReader, MalformedBytes } from '@rfs/base/bytes';
import type { LogIndex, Term } from '@rfs/base/ids';
import { type HardState, LogEntryKind } from '../raft/index.js';
import { JournalRecordKind, readHardState } from './format.js';

/** Receives the records of a frame in order. The data of an entry is in the reader's buffer. */
export interface JournalRecordVisitor {
  /** Returns false to end the visit. */
  entry(index: LogIndex, term: Term, kind: LogEntryKind, dataStart: number, dataEnd: number): boolean;
  hardState(state: HardState): void;
}

/**
 * Visits `count` records, which must end where the reader's bytes end. Returns false when the visitor ended the visit.
 * Throws MalformedBytes.
 */
export function visitJournalRecords(reader: ByteReader, count: number, visitor: JournalRecordVisitor): boolean {
  for (let i = 0; i < count; i++) {
    const kind = reader.uint8();
    const detail = reader.uint8();
    reader.uint16();
    const length = reader.uint32();
    const end = reader.offset + length;
    switch (kind) {
      case JournalRecordKind.entry: {
        const index = reader.int64() as LogIndex;
        const term = reader.int64() as Term;
        if (!visitor.entry(index, term, entryKind(detail), reader.offset, end)) return false;
        reader.skip(end - reader.offset);
        break;
      }
      case JournalRecordKind.hardState:
        visitor.hardState(readHardState(reader));
        break;
      default:
        throw new MalformedBytes(`record of unknown kind ${kind}`);
    }
    if (reader.offset !== end) throw new MalformedBytes(`record of kind ${kind} has ${length} bytes`);
  }
  if (reader.remaining !== 0) throw new MalformedBytes(`${reader.remaining} bytes after the last record`);
  return true;
}

function entryKind(value: number): LogEntryKind {
  if (value < LogEntryKind.normal || value > LogEntryKind.identity)
    throw new MalformedBytes(`entry of unknown kind ${value}`);
  return value as LogEntryKind;
}
