import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { writePrivateFile } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import { Lifecycle } from '@rfs/base/lifecycle';
import { createLossReport, type LossReport } from '@rfs/base/loss-report';
import { TokenSigner } from '@rfs/namenode/clients';
import type { OfflineCommandEnv } from '@rfs/namenode/environment';
import { rpcAddress } from '@rfs/namenode/environment';
import { readMigrationTrial } from '@rfs/namenode/namespace';
import { openFullyReplayedNamespace } from '@rfs/namenode/offline';
import { NODE_METADATA_FILES, openClusterSecret, openExistingNameDirectories } from '@rfs/namenode/storage';
import { NEWEST_LAYOUT_VERSION } from '@rfs/protocol/layout-versions';
import { logInDaemon } from '@rfs/protocol/rpc';
import { checkRfsStopped } from '../apache/storage/index.js';
import type { RollbackObstacle, SavedImage } from '../export/index.js';
import { datanodesWithCompressedReplicas } from '../server/compressed-replicas.js';

/** The export marks only its own directories. Raft keeps removed members from electing a leader. */
const HAS_OTHER_VOTERS: RollbackObstacle = {
  severity: 'problem',
  text: 'The Raft group has other voters. They may have later changes, and could serve alongside Apache if they start again.',
  remedy: 'rfs haadmin -remove NAME, for each other namenode and journal node',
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
    const general = [...(federation ? [federation] : []), ...(isSoleVoter ? [] : [HAS_OTHER_VOTERS])];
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
