import { encodeToBytes } from '@rfs/base/bytes';
import { minOf } from '@rfs/base/collections';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import {
  formatLayoutVersion,
  LayoutFeature,
  layoutSupports,
  OLDEST_LAYOUT_VERSION,
} from '@rfs/protocol/layout-versions';
import { StorageTypeProto } from '@rfs/protocol/messages';
import { TrialRecord } from '../generated/command.js';
import { storagePolicyById } from './inodes/storage-policies.js';
import type { Refusal } from './refusal.js';
import { MetaRowId, TablePrefix } from './rows/keys.js';
import { readRow } from './tokens/delegation-tokens.js';

const KEY = Uint8Array.of(TablePrefix.META, MetaRowId.TRIAL);
const UPGRADE_KEY = Uint8Array.of(TablePrefix.META, MetaRowId.APACHE_UPGRADE);

/**
 * The migration trial of a filesystem that was migrated from Apache HDFS, running or finalized; undefined for any
 * other.
 */
export function readMigrationTrial(store: StoreReader): TrialRecord | undefined {
  return readRow(store, KEY, TrialRecord);
}

/** The trial, as long as the file system can be rolled back to Apache HDFS (docs/migrate/from-hdfs.md). */
export function runningMigrationTrial(store: StoreReader): TrialRecord | undefined {
  const trial = readMigrationTrial(store);
  return trial?.finalizedMs === undefined ? trial : undefined;
}

export function putMigrationTrial(writer: StoreWriter, trial: TrialRecord): void {
  writer.put(KEY, encodeToBytes(TrialRecord, trial));
}

/**
 * For the import: the file system is on trial from `startedMs` until `rfs adopt --finalize`.
 * @param lastTxid Apache's last transaction
 * @param layoutVersion the layout version of Apache's namenode
 */
export function startMigrationTrial(
  writer: StoreWriter,
  startedMs: number,
  lastTxid: number,
  layoutVersion: number,
): void {
  putMigrationTrial(writer, { startedMs, heldBytes: 0, lastTxid, layoutVersion });
}

/** Refuses `what` during a trial, because Apache HDFS could not read it after a rollback. */
export function checkNoMigrationTrial(store: StoreReader, what: string): Refusal | undefined {
  if (runningMigrationTrial(store) === undefined) return undefined;
  return failure(
    'IOException',
    'This cluster is in its migration trial period and can still be rolled back to Apache HDFS, which cannot ' +
      `read ${what}. To finalize the migration, run "rfs adopt --finalize"`,
  );
}

/**
 * Refuses `what` during a trial, unless the cluster's own version of Hadoop has the feature of `LayoutFeature` that it needs.
 */
export function checkRollbackSupportsLayout(store: StoreReader, feature: number, what: string): Refusal | undefined {
  const layout = runningMigrationTrial(store)?.layoutVersion;
  if (layout === undefined || layoutSupports(layout, feature)) return undefined;
  return checkNoMigrationTrial(store, `${what} in its ${formatLayoutVersion(layout)}`);
}

export function checkRollbackSupportsEc(store: StoreReader): Refusal | undefined {
  return checkRollbackSupportsLayout(store, LayoutFeature.ERASURE_CODING, 'erasure coding');
}

/** The oldest layout that supports a storage type. PROVIDED came with Hadoop 3.1, which shares its layout with 3.0. */
export function minLayoutForStorageType(type: number): number {
  if (type === StorageTypeProto.NVDIMM) return LayoutFeature.NVDIMM;
  return type === StorageTypeProto.PROVIDED ? LayoutFeature.EXPANDED_STRING_TABLE : OLDEST_LAYOUT_VERSION;
}

/** The oldest layout that supports the storage policy with this id. */
export function minLayoutForStoragePolicy(id: number): number {
  return id === 0 ? OLDEST_LAYOUT_VERSION : minOf(storagePolicyById(id).types.map(minLayoutForStorageType));
}

/** `checkRollbackSupportsLayout` for the id of a storage policy, which is 0 for none. */
export function checkRollbackSupportsStoragePolicy(store: StoreReader, id: number): Refusal | undefined {
  if (id === 0) return undefined;
  return checkRollbackSupportsLayout(
    store,
    minLayoutForStoragePolicy(id),
    `the storage policy ${storagePolicyById(id).name}`,
  );
}

/** For the import: records whether Apache is in a rolling upgrade after the transactions so far. */
export function setApacheUpgrading(writer: StoreWriter, isUpgrading: boolean): void {
  if (isUpgrading) writer.put(UPGRADE_KEY, Uint8Array.of(1));
  else writer.delete(UPGRADE_KEY);
}

export function isApacheUpgrading(store: StoreReader): boolean {
  return store.get(UPGRADE_KEY) !== undefined;
}
