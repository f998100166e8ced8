import { encoded } from '@rfs/base/bytes';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import { TrialRecord } from '../../generated/command.js';
import type { Refusal } from '../refusal.js';
import { MetaRow, Table } from '../rows/keys.js';
import { readRow } from '../tokens/delegation-tokens.js';

const KEY = Uint8Array.of(Table.META, MetaRow.TRIAL);

/** The trial of a file system that has moved in from Apache HDFS, running or finalized; undefined for any other. */
export function trialOf(store: StoreReader): TrialRecord | undefined {
  return readRow(store, KEY, TrialRecord);
}

/** The trial, as long as the file system can go back to Apache HDFS (docs/guides/clusters/moving-in.md). */
export function runningTrial(store: StoreReader): TrialRecord | undefined {
  const trial = trialOf(store);
  return trial?.finalizedMs === undefined ? trial : undefined;
}

export function putTrial(writer: StoreWriter, trial: TrialRecord): void {
  writer.put(KEY, encoded(TrialRecord, trial));
}

/**
 * For the import: the file system is on trial from `startedMs` until `rfs adopt --finalize`.
 * @param lastTxid Apache's last transaction
 */
export function startTrial(writer: StoreWriter, startedMs: number, lastTxid: number): void {
  putTrial(writer, { startedMs, heldBytes: 0, lastTxid });
}

/** Refuses `what` during a trial, because Apache HDFS could not take it back. */
export function checkNoTrial(store: StoreReader, what: string): Refusal | undefined {
  if (runningTrial(store) === undefined) return undefined;
  return failure(
    'IOException',
    `This cluster is on trial and can still go back to Apache HDFS, which cannot read ${what}. To stay with rfs, run ` +
      '"rfs adopt --finalize"',
  );
}
