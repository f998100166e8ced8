import { AssertionFailure } from '@rfs/base/assert';
import { MalformedBytes } from '@rfs/base/bytes';
import { StartRefused } from '@rfs/base/failure';
import { MAX_COUNTER_START } from '@rfs/base/ids';
import type { StoreReader } from '@rfs/base/store';
import {
  CommandKind,
  isApacheUpgrading,
  type NamespaceImportLoader,
  NEWEST_LOG_VERSION,
  putEcPolicy,
  setApacheUpgrading,
  updateCacheDirectiveCounters,
} from '@rfs/namenode/namespace';
import { ecPolicyFromProto, FIRST_USER_EC_POLICY_ID } from '@rfs/protocol/erasure-coding';
import { ErasureCodingPolicyState as State } from '@rfs/protocol/messages';
import type { ImageReader } from '../apache/image/index.js';
import type { ApacheVersionFile } from '../apache/storage/index.js';
import { checkCacheLimits, importCacheDirective, importCachePool } from './caches.js';
import { type FindingKind, importRefusedError } from './findings.js';
import { ImageTree } from './image-tree.js';
import { selectSnapshotsToImport } from './kept-snapshots.js';
import { importOldestSnapshotState } from './oldest-state.js';
import type { ImportSettings } from './settings.js';
import { replaySnapshots } from './snapshot-history.js';
import { importTokensAndMasterKeys } from './tokens.js';
import type { ImportTransactionBatcher } from './transaction-batcher.js';

/** What an import needs to know about Apache's storage besides the image. */
export interface ImageOrigin extends ApacheVersionFile {
  readonly hasRollbackImage: boolean;
}

/**
 * Fills an empty store with an image. Throws StartRefused for a damaged image, and for content that rfs cannot import.
 */
export async function importImage(
  image: ImageReader,
  origin: ImageOrigin,
  slices: ImportTransactionBatcher,
  settings: ImportSettings,
): Promise<void> {
  const { loader } = slices;
  const { report } = settings;
  const { path } = image.sections;
  const note = (finding: FindingKind, place: string): void => {
    if (finding.fate === 'refused' && settings.dryRun === undefined)
      throw importRefusedError(`${path}, ${place}`, finding);
  };
  const tree = new ImageTree(image, (finding, position) => note(finding, `inode ${image.inodes.idAt(position)}`));
  const kept = selectSnapshotsToImport(tree, note);
  try {
    await slices.run(begin(tree, origin, loader));
    const total = image.inodes.count;
    await slices.run(importOldestSnapshotState(tree, loader), (steps) =>
      report({ phase: 'inodes', done: Math.min(total, steps >> 1), total }),
    );
    await slices.run(replaySnapshots(tree, kept, loader), () => {
      const { count: done } = loader.machine.tree.snapshots;
      if (kept.snapshots.length > 0) report({ phase: 'snapshots', done, total: kept.snapshots.length });
    });
    await slices.run(importTokensAndMasterKeys(image, loader, settings));
    await slices.run(importCaches(tree, loader));
  } catch (error) {
    if (!(error instanceof MalformedBytes || error instanceof AssertionFailure)) throw error;
    throw new StartRefused(`${path} is inconsistent: ${error.message}. Nothing was deleted`, { cause: error });
  }
}

/** Throws StartRefused if the imported transactions end inside a rolling upgrade. One that was finalized is no obstacle. */
export function checkNoRollingUpgrade(store: StoreReader): void {
  if (isApacheUpgrading(store))
    throw new StartRefused('a rolling upgrade is in progress. Finalize it: hdfs dfsadmin -rollingUpgrade finalize');
}

function* begin({ image, translator }: ImageTree, origin: ImageOrigin, loader: NamespaceImportLoader): Generator<void> {
  const { transactionId = 0, rollingUpgradeStartTime = 0, ...counters } = image.header;
  if (!(transactionId >= 0 && transactionId <= MAX_COUNTER_START))
    throw new MalformedBytes(`its txid is ${transactionId}`);
  loader.advanceTo(transactionId);
  const { clusterId, namespaceId, blockPoolId, cTime } = origin;
  const root = { rootOwner: '', rootGroup: '', rootMode: 0 };
  loader.run(CommandKind.BOOTSTRAP, {
    clusterId,
    namespaceId,
    blockPoolId,
    cTime,
    creationTimeMs: cTime,
    ...root,
    version: NEWEST_LOG_VERSION,
  });
  // Without its rollback image, Apache ignores this time too (FSImageFormatProtobuf.loadNameSystemSection).
  setApacheUpgrading(loader.view.writer, rollingUpgradeStartTime !== 0 && origin.hasRollbackImage);
  loader.reserve({ inodeId: image.inodes.lastInodeId });
  for (const stamp of [counters.genstampV1, counters.genstampV2]) loader.reserve({ stamp: translator.stamp(stamp) });
  for (const blockId of [counters.lastAllocatedBlockId ?? 0, counters.lastAllocatedStripedBlockId ?? 0]) {
    if (!(blockId <= MAX_COUNTER_START)) throw new MalformedBytes('its last block id is out of range');
    loader.reserve({ blockId });
  }
  for (const { state = State.ENABLED, ...message } of image.ecPolicies()) {
    // The default policy is enabled by the configuration, whatever the image says.
    if (state === State.DISABLED && message.id < FIRST_USER_EC_POLICY_ID) continue;
    yield putEcPolicy(loader.view, ecPolicyFromProto(message), state);
  }
}

function* importCaches({ image, translator }: ImageTree, loader: NamespaceImportLoader): Generator<void> {
  const { pools, directives, nextDirectiveId } = image.caches();
  checkCacheLimits(pools.length, directives.length, translator.note);
  for (const pool of pools) yield importCachePool(loader.view.writer, pool, translator.note);
  for (const directive of directives) yield importCacheDirective(loader.view.writer, directive);
  updateCacheDirectiveCounters(loader.view.writer, 0, nextDirectiveId);
}
