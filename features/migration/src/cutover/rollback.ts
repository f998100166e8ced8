import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { writePrivateFile } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import { Lifecycle } from '@rfs/base/lifecycle';
import { type LossReport, lossReport } from '@rfs/base/losses';
import { TokenSigner } from '@rfs/namenode/clients';
import { trialOf } from '@rfs/namenode/namespace';
import type { OfflineEnv } from '@rfs/namenode/node';
import { NODE_FILES, openFinalState, openSecret, openUsedNameDirectories, rpcAddress } from '@rfs/namenode/node';
import { NEWEST_LAYOUT } from '@rfs/protocol/layouts';
import { logIn } from '@rfs/protocol/rpc';
import type { Obstacle, SavedImage } from '../export/index.js';
import { datanodesWithCompression } from '../server/compressed-replicas.js';

/** Only in safe mode does a member know that the others have no later change. */
const NOT_IN_SAFE_MODE: Obstacle = {
  severity: 'problem',
  text: 'This namenode belongs to a Raft group that was not stopped in safe mode. It may lack the latest changes.',
  remedy: 'rfs dfsadmin -safemode enter',
  losses: [],
};

export interface ExportOptions {
  /** Continues although files may be lost or unreadable, or another namenode has exported. */
  readonly force: boolean;
  /** Only reports, and neither writes an image nor fences rfs. */
  readonly dryRun?: boolean;
  /** By default the layout that was imported, or else the newest. */
  readonly layout?: number | undefined;
}

/** What an export will do. Its caveats are the obstacles that affect no particular path. */
export interface ExportReport extends LossReport {
  readonly layoutVersion: number;
  readonly obstacles: readonly Omit<Obstacle, 'losses'>[];
}

/**
 * The rollback: writes the namespace of this stopped namenode as the image from which Apache's namenode starts. rfs does not
 * start from these directories afterwards. After a failure it can be run again. Returns undefined after a dry run. Throws
 * StartRefused.
 * @param report is called before anything is written
 */
export async function exportToApache(
  config: Config,
  system: OfflineEnv,
  { force, dryRun, layout: asked }: ExportOptions,
  report: (report: ExportReport) => void,
): Promise<SavedImage | undefined> {
  const { checkHandBack, checkOneNameservice, findObstacles, handBack } = await import('../export/index.js');
  const lifecycle = new Lifecycle(system.clock, system.log, config.get(options.closeTimeoutMs));
  try {
    const directories = await openUsedNameDirectories(config, system, lifecycle);
    const { namespace, isSoleVoter } = await openFinalState(config, system, directories, lifecycle);
    const layout = asked ?? trialOf(namespace.tree.store)?.layoutVersion ?? NEWEST_LAYOUT;
    const target = { layout, scratchDirectory: directories.first };
    const federation = checkOneNameservice(namespace.tree);
    const mayLag = !isSoleVoter && !namespace.state.safeMode;
    const general = [...(federation ? [federation] : []), ...(mayLag ? [NOT_IN_SAFE_MODE] : [])];
    const compressing = [...datanodesWithCompression(directories.first).values()];
    const obstacles = [...general, ...findObstacles(namespace.tree, target, compressing)];
    const losses = obstacles.flatMap((obstacle) => obstacle.losses);
    report({
      ...lossReport(
        namespace.state.timeMs,
        losses,
        general.map(({ text }) => text),
      ),
      layoutVersion: layout,
      obstacles: obstacles.map(({ losses: _, ...obstacle }) => obstacle),
    });
    const has = (severity: Obstacle['severity']): boolean => obstacles.some((each) => each.severity === severity);
    if (has('blocker') || (has('problem') && !force)) {
      const wayOut = has('blocker') ? '' : ' With --force, the export accepts these losses';
      throw new StartRefused(
        `nothing was written. Start rfs, apply the remedies, stop it, and run this again.${wayOut}`,
      );
    }
    const env = { ...system, ...logIn(config, 'namenode', rpcAddress(config).host, system, lifecycle) };
    const marker = join(directories.first, NODE_FILES.exported);
    await checkHandBack(config, env, namespace, force || env.disk.exists(marker));
    if (dryRun) return undefined;
    const keyIntervalMs = config.get(options.tokenKeyIntervalMs);
    const signer = new TokenSigner(openSecret(config, directories.first, false), { keyIntervalMs }, namespace.tree);
    return await handBack(config, env, namespace, { ...target, signer }, () => {
      writePrivateFile(marker, 'Apache HDFS has this file system again.\n');
      directories.copyFiles();
    });
  } finally {
    await lifecycle.close();
  }
}
