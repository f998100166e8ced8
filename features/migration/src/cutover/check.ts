import type { Config } from '@rfs/base/config';
import { diskSpace } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { OfflineCommandEnv } from '@rfs/namenode/environment';
import { openReadOnlyNamespace, type ReadOnlyNamespace } from '@rfs/namenode/namespace';
import { checkRemoteStoreOverwrite, openRemoteStoreEngine } from '@rfs/namenode/offline';
import { ImageReader } from '../apache/image/index.js';
import {
  type ApacheStorage,
  checkJournalNodesRespond,
  checkMigratable,
  checkWritable,
  newestImage,
  openApacheStorage,
} from '../apache/storage/index.js';
import { findRollbackObstacles, type RollbackObstacle, writeImage } from '../export/index.js';
import {
  checkNoRollingUpgrade,
  FindingCollector,
  type FindingOccurrences,
  type ImageTotals,
  type ImportProgress,
  scanImageForFindings,
} from '../import/index.js';
import { type CutoverEnv, checkIsImportingNamenode, checkNotMigrated, withNamenodeLogin } from './adopt.js';
import { checkHadoopVersions } from './hadoop-versions.js';
import { PreparedStore } from './prepared-store.js';

/** The resources that a migration needs, estimated from the image. */
export interface ResourceEstimate {
  /** The memory of each running namenode. */
  readonly memoryBytes: number;
  readonly importMemoryBytes: number;
  /** In the first name directory. */
  readonly diskBytes: number;
}

/** Apache's newest image. */
export interface CheckedImage {
  readonly clusterId: string;
  readonly path: string;
  readonly layoutVersion: number;
  readonly sizeBytes: number;
  readonly txid: number;
  readonly contents: ImageTotals;
  readonly needs: ResourceEstimate;
  readonly directory: string;
  readonly freeDiskBytes: number;
}

/** An import of the image and the edits into a temporary store, and an export of that. */
export interface DryRunResult {
  /** The last transaction that was imported. */
  readonly txid: number;
  readonly importMs: number;
  /** The layout that a rollback writes, and what it would report if it ran now. */
  readonly rollback: { readonly layoutVersion: number; readonly obstacles: readonly RollbackObstacle[] };
}

/** What `rfs adopt --check` has found. */
export interface MigrationCheckResult {
  readonly image: CheckedImage;
  /** The findings in the image and in the edits. */
  readonly findings: readonly FindingOccurrences[];
  /** The errors with which the import, the cutover or the export would end, apart from the findings. */
  readonly refusals: readonly string[];
  /** Risks that do not block the migration. */
  readonly warnings: readonly string[];
  /** Undefined if the dry run did not finish. The last refusal gives the reason. */
  readonly dryRun: DryRunResult | undefined;
}

// The figures are measured by bench/src/scale.
const PROCESS_BYTES = 400 << 20;
/** The block map (docs/performance/planning.md). */
const MEMORY = { block: 40, replica: 10 };
/** The cache of the image and the buffers of the store, the index of the image, and the history of snapshots. */
const IMPORT_MEMORY = { fixed: 500 << 20, inode: 32, changedInode: 1500 };
/** Rows without names and attributes. A name is in two rows, and the import fills nine tenths of LMDB's pages. */
const DISK = { inode: 95, block: 36, changedInode: 400, factor: 1.2 };
/** How often the edits of a running namenode are read before a failure that keeps changing is reported. */
const READ_ATTEMPTS = 5;

/**
 * Runs all validations of a migration and a rollback while Apache may run, and leaves nothing behind. Throws StartRefused only if
 * there is no image that can be read.
 * @param rehearseStart rejects if the namenode could not start after a cutover
 */
export function checkMigration(
  config: Config,
  system: OfflineCommandEnv,
  report: (progress: ImportProgress) => void,
  rehearseStart?: () => Promise<void>,
): Promise<MigrationCheckResult> {
  return withNamenodeLogin(config, system, async (env, lifecycle) => {
    const storage = await openApacheStorage(config);
    const findings = new FindingCollector();
    const image = await checkImage(storage, findings);
    const versions = await checkHadoopVersions(storage, env);
    const refusals = new Set(versions.refusals);
    const attempt: Attempt = async (step) => {
      try {
        return await step();
      } catch (error) {
        if (!(error instanceof StartRefused)) throw error;
        refusals.add(error.message);
        return undefined;
      }
    };
    await attempt(() => checkIsImportingNamenode(config));
    await attempt(() => checkNotMigrated(storage, env));
    await attempt(() => checkMigratable(storage));
    await attempt(() => checkWritable(storage));
    await attempt(() => rehearseStart?.());
    await attempt(() => checkJournalNodesRespond(storage, env));
    await attempt(() => checkRemoteStore(config, env, lifecycle));
    const dryRun = await attempt(async () => {
      if (image.needs.diskBytes > image.freeDiskBytes)
        throw new StartRefused(`${image.directory} has too little free space for the import. Free some space`);
      const store = await PreparedStore.open(storage, env, lifecycle, { report, dryRun: findings });
      try {
        return await runDry(store, storage, env, attempt);
      } finally {
        store.remove();
      }
    });
    return { image, findings: findings.list(), refusals: [...refusals], warnings: versions.warnings, dryRun };
  });
}

/** Runs a step, and records its refusal. */
type Attempt = <T>(step: () => T | Promise<T>) => Promise<T | undefined>;

async function checkImage(storage: ApacheStorage, findings: FindingCollector): Promise<CheckedImage> {
  const [directory] = storage.imageDirectories as [string];
  const { availableBytes } = await diskSpace(directory);
  const { path, txid } = await newestImage(storage);
  const image = await ImageReader.open(path, directory);
  try {
    const contents = scanImageForFindings(image, findings);
    const { layoutVersion, sizeBytes } = image.sections;
    const file = { path, layoutVersion, sizeBytes, txid };
    const disk = { directory, freeDiskBytes: availableBytes };
    return { clusterId: storage.version.clusterId, ...file, contents, needs: needsOf(contents), ...disk };
  } finally {
    image.close();
  }
}

async function checkRemoteStore(config: Config, env: CutoverEnv, lifecycle: Lifecycle): Promise<void> {
  const engine = await openRemoteStoreEngine(config, env, lifecycle);
  if (engine !== undefined) await checkRemoteStoreOverwrite(engine, false);
}

async function runDry(
  store: PreparedStore,
  storage: ApacheStorage,
  { clock }: CutoverEnv,
  attempt: Attempt,
): Promise<DryRunResult> {
  const startMs = clock.monotonicMs();
  await store.importNewestImage();
  const txid = await replayAll(store, storage);
  const importMs = Math.ceil(clock.monotonicMs() - startMs);
  await attempt(() => store.use(checkNoRollingUpgrade));
  const { layoutVersion } = storage.version;
  const obstacles = await store.use((opened) => {
    const namespace = openReadOnlyNamespace(opened) as ReadOnlyNamespace;
    const target = { layout: layoutVersion, scratchDirectory: storage.imageDirectories[0] as string };
    writeImage(namespace, { ...target, txid }, () => undefined);
    return findRollbackObstacles(namespace.tree, target);
  });
  return { txid, importMs, rollback: { layoutVersion, obstacles } };
}

/**
 * Applies the edits as strictly as the cutover does, except on journal nodes, where that would depose the active namenode. A
 * segment that is being written can look damaged for a moment, so only a failure that repeats counts.
 */
async function replayAll(store: PreparedStore, { journal }: ApacheStorage): Promise<number> {
  for (let attempts = 1, previous = ''; ; attempts++) {
    try {
      return (await store.replay(journal === undefined ? 'final' : 'committed')).txid;
    } catch (error) {
      if (!(error instanceof StartRefused) || error.message === previous || attempts === READ_ATTEMPTS) throw error;
      previous = error.message;
    }
  }
}

function needsOf(contents: ImageTotals): ResourceEstimate {
  const { blocks, replicas, changedInodes, nameBytes, attributeBytes } = contents;
  const inodes = contents.files + contents.directories + contents.links;
  const rowBytes =
    inodes * DISK.inode + blocks * DISK.block + changedInodes * DISK.changedInode + 2 * nameBytes + attributeBytes;
  return {
    memoryBytes: PROCESS_BYTES + blocks * MEMORY.block + replicas * MEMORY.replica,
    importMemoryBytes: IMPORT_MEMORY.fixed + inodes * IMPORT_MEMORY.inode + changedInodes * IMPORT_MEMORY.changedInode,
    diskBytes: Math.ceil(rowBytes * DISK.factor),
  };
}
