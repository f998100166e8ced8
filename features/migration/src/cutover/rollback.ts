import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { writePrivateFile } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import { Lifecycle } from '@rfs/base/lifecycle';
import { createLossReport, type LossReport } from '@rfs/base/loss-report';
import { TokenSigner } from '@rfs/namenode/clients';
import { readMigrationTrial } from '@rfs/namenode/namespace';
import type { OfflineCommandEnv } from '@rfs/namenode/node';
import {
  NODE_METADATA_FILES,
  openClusterSecret,
  openExistingNameDirectories,
  openFullyReplayedNamespace,
  rpcAddress,
} from '@rfs/namenode/node';
import { NEWEST_LAYOUT_VERSION } from '@rfs/protocol/layout-versions';
import { logInDaemon } from '@rfs/protocol/rpc';
import { checkRfsStopped } from '../apache/storage/index.js';
import type { RollbackObstacle, SavedImage } from '../export/index.js';
import { datanodesWithCompressedReplicas } from '../server/compressed-replicas.js';

/** Only in safe mode does a member know that the others have no later change. */
const NOT_IN_SAFE_MODE: RollbackObstacle = {
  severity: 'problem',
  text: 'This namenode belongs to a Raft group that was not stopped in safe mode. It may lack the latest changes.',
  remedy: 'rfs dfsadmin -safemode enter',
  losses: [],
};

export interface RollbackExportOptions {
  /** Continues although files may be lost or unreadable, or another namenode has exported. */
  readonly force: boolean;
  /** Tries all that it can without saving an image or fencing rfs. */
  readonly dryRun?: boolean;
  /** By default the layout that was imported, or else the newest. */
  readonly layout?: number | undefined;
}

/** What an export will do. Its caveats are the obstacles that affect no particular path. */
export interface RollbackExportReport extends LossReport {
  readonly layoutVersion: number;
  readonly obstacles: readonly Omit<RollbackObstacle, 'losses'>[];
}

/**
 * The rollback: writes the namespace of this stopped namenode as the image from which Apache's namenode starts. rfs does not
 * start from these directories afterwards. After a failure it can be run again. Returns undefined after a dry run. Throws
 * StartRefused.
 * @param report is called before anything is written
 */
export async function exportToApache(
  config: Config,
  system: OfflineCommandEnv,
  { force, dryRun, layout: requestedLayout }: RollbackExportOptions,
  report: (report: RollbackExportReport) => void,
): Promise<SavedImage | undefined> {
  const { checkHandBackToApache, checkOneNameservice, findRollbackObstacles, handBackToApache, rehearseImage } =
    await import('../export/index.js');
  const lifecycle = new Lifecycle(system.clock, system.log, config.get(options.closeTimeoutMs));
  try {
    const directories = await openExistingNameDirectories(config, system, lifecycle);
    const { namespace, isSoleVoter } = await openFullyReplayedNamespace(config, system, directories, lifecycle);
    const layout = requestedLayout ?? readMigrationTrial(namespace.tree.store)?.layoutVersion ?? NEWEST_LAYOUT_VERSION;
    const target = { layout, scratchDirectory: directories.first };
    const federation = checkOneNameservice(namespace.tree);
    const mayLag = !isSoleVoter && !namespace.state.safeMode;
    const general = [...(federation ? [federation] : []), ...(mayLag ? [NOT_IN_SAFE_MODE] : [])];
    const compressing = [...datanodesWithCompressedReplicas(directories.first).values()];
    const obstacles = [...general, ...findRollbackObstacles(namespace.tree, target, compressing)];
    const losses = obstacles.flatMap((obstacle) => obstacle.losses);
    report({
      ...createLossReport(
        namespace.state.timeMs,
        losses,
        general.map(({ text }) => text),
      ),
      layoutVersion: layout,
      obstacles: obstacles.map(({ losses: _, ...obstacle }) => obstacle),
    });
    const has = (severity: RollbackObstacle['severity']): boolean =>
      obstacles.some((each) => each.severity === severity);
    if (has('blocker') || (has('problem') && !force)) {
      const wayOut = has('blocker') ? '' : ' With --force, the export accepts these losses';
      throw new StartRefused(
        `nothing was written. Start rfs, apply the remedies, stop it, and run this again.${wayOut}`,
      );
    }
    const env = { ...system, ...logInDaemon(config, 'namenode', rpcAddress(config).host, system, lifecycle) };
    if (!isSoleVoter) await checkRfsStopped(config, env);
    const marker = join(directories.first, NODE_METADATA_FILES.exported);
    await checkHandBackToApache(config, env, namespace, force || env.disk.exists(marker));
    const keyIntervalMs = config.get(options.tokenKeyIntervalMs);
    const signer = new TokenSigner(
      openClusterSecret(config, directories.first, false),
      { keyIntervalMs },
      namespace.tree,
    );
    if (dryRun) {
      await rehearseImage(config, namespace, { ...target, signer });
      return undefined;
    }
    return await handBackToApache(config, env, namespace, { ...target, signer }, () => {
      writePrivateFile(marker, 'Apache HDFS has this file system again.\n');
      directories.copyFiles();
    });
  } finally {
    await lifecycle.close();
  }
}
