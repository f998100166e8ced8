import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { writePrivateFile } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import { Lifecycle } from '@rfs/base/lifecycle';
import { logIn } from '@rfs/protocol/rpc';
import type { Finding, SavedImage } from '../adoption/export/index.js';
import { TokenSigner } from '../clients/index.js';
import type { NamenodeEnv } from './env.js';
import { rpcAddress } from './ports/addresses.js';
import { openSecret } from './secret.js';
import { NODE_FILES } from './storage/directories/files.js';
import { openNameDirectories } from './storage/directories/name-directories.js';
import { openFinalState } from './storage/final-state.js';

/** Only in safe mode does a member know that the others have no later change. */
const NOT_IN_SAFE_MODE: Finding = {
  text: 'This namenode is one of a group, which was not stopped in safe mode. It may lack the last changes.',
  remedy: 'rfs dfsadmin -safemode enter',
};

/**
 * The way back: writes the namespace of this stopped namenode as the image from which Apache's namenode starts. rfs does not
 * start from these directories afterwards. After a failure it can be run again. Throws StartRefused.
 * @param force goes on although files may be lost or unreadable
 * @param report is told first what Apache has no counterpart for
 */
export async function exportToApache(
  config: Config,
  system: NamenodeEnv,
  force: boolean,
  report: (finding: Finding) => void,
): Promise<SavedImage> {
  const { checkOneNameservice, findObstacles, handBack } = await import('../adoption/export/index.js');
  const lifecycle = new Lifecycle(system.clock, system.log, config.get(options.closeTimeoutMs));
  try {
    const directories = await openNameDirectories(config, system, lifecycle);
    const { namespace, isSoleVoter } = await openFinalState(config, system, directories, lifecycle);
    const federation = checkOneNameservice(namespace.tree);
    const mayLag = !isSoleVoter && !namespace.state.safeMode;
    const findings = [
      ...(federation ? [federation] : []),
      ...(mayLag ? [NOT_IN_SAFE_MODE] : []),
      ...findObstacles(namespace.tree),
    ];
    for (const finding of findings) report(finding);
    if (federation !== undefined || (!force && findings.some(({ remedy }) => remedy !== undefined))) {
      const wayOut = federation === undefined ? ' With --force, it goes on as it is' : '';
      throw new StartRefused(
        `nothing was written. Start rfs, do what is named above, stop it, and run this again.${wayOut}`,
      );
    }
    const env = { ...system, ...logIn(config, 'namenode', rpcAddress(config).host, system, lifecycle) };
    const keyIntervalMs = config.get(options.tokenKeyIntervalMs);
    const signer = new TokenSigner(openSecret(config, directories.first, false), { keyIntervalMs }, namespace.tree);
    return await handBack(config, env, namespace, signer, () => {
      writePrivateFile(join(directories.first, NODE_FILES.exported), 'Apache HDFS has this file system again.\n');
      directories.copyFiles();
    });
  } finally {
    await lifecycle.close();
  }
}
