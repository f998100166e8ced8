import { encoded } from '@rfs/base/bytes';
import { minOf } from '@rfs/base/collections';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import { Layout, layoutText, OLDEST_LAYOUT, supports } from '@rfs/protocol/layouts';
import { StorageTypeProto } from '@rfs/protocol/messages';
import { TrialRecord } from '../generated/command.js';
import { storagePolicyById } from './inodes/storage-policies.js';
import type { Refusal } from './refusal.js';
import { MetaRow, Table } from './rows/keys.js';
import { readRow } from './tokens/delegation-tokens.js';

const KEY = Uint8Array.of(Table.META, MetaRow.TRIAL);
const UPGRADE_KEY = Uint8Array.of(Table.META, MetaRow.APACHE_UPGRADE);

/**
 * The migration trial of a filesystem that was migrated from Apache HDFS, running or finalized; undefined for any
 * other.
 */
export function trialOf(store: StoreReader): TrialRecord | undefined {
  return readRow(store, KEY, TrialRecord);
}

/** The trial, as long as the file system can be rolled back to Apache HDFS (docs/guides/clusters/migration.md). */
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
 * @param layoutVersion the layout version of Apache's namenode
 */
export function startTrial(writer: StoreWriter, startedMs: number, lastTxid: number, layoutVersion: number): void {
  putTrial(writer, { startedMs, heldBytes: 0, lastTxid, layoutVersion });
}

/** Refuses `what` during a trial, because Apache HDFS could not read it after a rollback. */
export function checkNoTrial(store: StoreReader, what: string): Refusal | undefined {
  if (runningTrial(store) === undefined) return undefined;
  return failure(
    'IOException',
    'This cluster is in its migration trial period and can still be rolled back to Apache HDFS, which cannot ' +
      `read ${what}. To finalize the migration, run "rfs adopt --finalize"`,
  );
}

/**
 * Refuses `what` during a trial, unless the cluster's own version of Hadoop has the feature of `Layout` that it needs.
 */
export function checkTrialLayout(store: StoreReader, feature: number, what: string): Refusal | undefined {
  const layout = runningTrial(store)?.layoutVersion;
  if (layout === undefined || supports(layout, feature)) return undefined;
  return checkNoTrial(store, `${what} in its ${layoutText(layout)}`);
}

export function checkTrialErasureCoding(store: StoreReader): Refusal | undefined {
  return checkTrialLayout(store, Layout.ERASURE_CODING, 'erasure coding');
}

/** The oldest layout that supports a storage type. PROVIDED came with Hadoop 3.1, which shares its layout with 3.0. */
export function layoutOfStorageType(type: number): number {
  if (type === StorageTypeProto.NVDIMM) return Layout.NVDIMM;
  return type === StorageTypeProto.PROVIDED ? Layout.EXPANDED_STRING_TABLE : OLDEST_LAYOUT;
}

/** The oldest layout that supports the storage policy with this id. */
export function layoutOfStoragePolicy(id: number): number {
  return id === 0 ? OLDEST_LAYOUT : minOf(storagePolicyById(id).types.map(layoutOfStorageType));
}

/** `checkTrialLayout` for the id of a storage policy, which is 0 for none. */
export function checkTrialStoragePolicy(store: StoreReader, id: number): Refusal | undefined {
  if (id === 0) return undefined;
  return checkTrialLayout(store, layoutOfStoragePolicy(id), `the storage policy ${storagePolicyById(id).name}`);
}

/** For the import: records whether Apache is in a rolling upgrade after the transactions so far. */
export function setApacheUpgrading(writer: StoreWriter, isUpgrading: boolean): void {
  if (isUpgrading) writer.put(UPGRADE_KEY, Uint8Array.of(1));
  else writer.delete(UPGRADE_KEY);
}

export function isApacheUpgrading(store: StoreReader): boolean {
  return store.get(UPGRADE_KEY) !== undefined;
}
