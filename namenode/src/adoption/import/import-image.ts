import type { ImageReader } from '@rfs/apache/image';
import type { ApacheVersion } from '@rfs/apache/storage';
import { AssertionFailure } from '@rfs/base/assert';
import { MalformedBytes } from '@rfs/base/bytes';
import { StartRefused } from '@rfs/base/failure';
import { isId } from '@rfs/base/ids';
import { FIRST_USER_POLICY_ID, policyFromMessage } from '@rfs/protocol/erasure-coding';
import { ErasureCodingPolicyState as State } from '@rfs/protocol/messages';
import {
  CommandKind,
  countDirectives,
  type NamespaceLoader,
  NEWEST_VERSION,
  putEcPolicy,
} from '../../namespace/index.js';
import { checkCacheCounts, importCacheDirective, importCachePool } from './caches.js';
import { Finding, refusal } from './findings.js';
import { ImageTree } from './image-tree.js';
import { loadOldestState } from './oldest-state.js';
import type { ImportSettings } from './settings.js';
import type { Slices } from './slices.js';
import { replaySnapshots } from './snapshot-history.js';
import { importSecrets } from './tokens.js';

/** The retry cache has 32 bits for a group of 64 indexes. Half of them are left for the log of rfs. */
const MAX_TXID = 2 ** 37;

/** Fills an empty store with an image. Throws StartRefused for a damaged image, and for what rfs cannot take over. */
export async function importImage(
  image: ImageReader,
  version: ApacheVersion,
  slices: Slices,
  settings: ImportSettings,
): Promise<void> {
  const { loader } = slices;
  const { report } = settings;
  const { path } = image.sections;
  const tree = new ImageTree(image, (finding, position) => {
    if (finding.fate === 'refused') throw refusal(`${path}, inode ${image.inodes.idAt(position)}`, finding);
  });
  try {
    await slices.run(begin(tree, version, loader));
    const total = image.inodes.count;
    await slices.run(loadOldestState(tree, loader), (steps) =>
      report({ phase: 'inodes', done: Math.min(total, steps >> 1), total }),
    );
    await slices.run(replaySnapshots(tree, loader), () => {
      const { count: done } = loader.machine.tree.snapshots;
      if (tree.snapshots.length > 0) report({ phase: 'snapshots', done, total: tree.snapshots.length });
    });
    await slices.run(importSecrets(image, loader, settings));
    await slices.run(importCaches(tree, loader));
  } catch (error) {
    if (!(error instanceof MalformedBytes || error instanceof AssertionFailure)) throw error;
    throw new StartRefused(`${path} contradicts itself: ${error.message}. Nothing was deleted`, { cause: error });
  }
}

function* begin({ image, translator }: ImageTree, version: ApacheVersion, loader: NamespaceLoader): Generator<void> {
  const { transactionId = 0, rollingUpgradeStartTime = 0, ...counters } = image.header;
  if (rollingUpgradeStartTime !== 0) translator.note(Finding.ROLLING_UPGRADE);
  if (!(transactionId >= 0 && transactionId < MAX_TXID)) throw new MalformedBytes(`its txid is ${transactionId}`);
  loader.advanceTo(transactionId);
  const { clusterId, namespaceId, blockPoolId, cTime } = version;
  const root = { rootOwner: '', rootGroup: '', rootMode: 0 };
  loader.run(CommandKind.BOOTSTRAP, {
    clusterId,
    namespaceId,
    blockPoolId,
    cTime,
    creationTimeMs: cTime,
    ...root,
    version: NEWEST_VERSION,
  });
  loader.reserve({ inodeId: image.inodes.lastInodeId });
  for (const stamp of [counters.genstampV1, counters.genstampV2]) loader.reserve({ stamp: translator.stamp(stamp) });
  for (const blockId of [counters.lastAllocatedBlockId ?? 0, counters.lastAllocatedStripedBlockId ?? 0]) {
    if (!isId(blockId)) throw new MalformedBytes('its last block id is out of range');
    loader.reserve({ blockId });
  }
  for (const { state = State.ENABLED, ...message } of image.ecPolicies()) {
    // The default policy is enabled by the configuration, whatever the image says.
    if (state === State.DISABLED && message.id < FIRST_USER_POLICY_ID) continue;
    yield putEcPolicy(loader.view, policyFromMessage(message), state);
  }
}

function* importCaches({ image, translator }: ImageTree, loader: NamespaceLoader): Generator<void> {
  const { pools, directives, nextDirectiveId } = image.caches();
  checkCacheCounts(pools.length, directives.length, translator.note);
  for (const pool of pools) yield importCachePool(loader.view.writer, pool, translator.note);
  for (const directive of directives) yield importCacheDirective(loader.view.writer, directive);
  countDirectives(loader.view.writer, 0, nextDirectiveId);
}
