import { formatAddress } from '@rfs/base/address';
import { namenodeOptions as options } from '@rfs/base/config';
import { configuredHttpAddresses, describeFetchError, HttpClient } from '@rfs/client/http';
import { ownNameservice } from '@rfs/client/namenodes';
import { rpcAddress } from '@rfs/namenode/environment';
import { formatLayoutVersion, LayoutFeature, layoutSupports } from '@rfs/protocol/layout-versions';
import { blockTokenFormatOf, findBlockTokenIncompatibility } from '@rfs/protocol/tokens';
import type { ApacheEnv, ApacheStorage } from '../apache/storage/index.js';

/** The release lines for which tools/testing/clients/runs.txt has a whole migration. */
const TESTED_LINES = ['2.7', '2.10', '3.0', '3.1', '3.3', '3.4', '3.5'];
const TIMEOUT_MS = 30_000;

/** What the versions of Apache's running daemons mean for a migration. */
export async function checkHadoopVersions(
  storage: ApacheStorage,
  env: ApacheEnv,
): Promise<{ readonly refusals: string[]; readonly warnings: string[] }> {
  const { config } = storage;
  const versions = await fetchVersions(storage, env);
  if (typeof versions === 'string') {
    const unknown = [`the Hadoop versions of the datanodes are unknown: ${versions}. Run the check while Apache runs`];
    return mayRefuseTokens(storage) ? { refusals: unknown, warnings: [] } : { refusals: [], warnings: unknown };
  }
  const format = blockTokenFormatOf(config);
  const incompatible = config.get(options.blockTokens)
    ? versions.flatMap((version) => findBlockTokenIncompatibility(format, version) ?? [])
    : [];
  const unset = findUnsetTokenFields(storage);
  return {
    refusals: incompatible.length === 0 && unset !== undefined ? [unset] : incompatible,
    warnings: versions
      .filter((version) => !TESTED_LINES.some((line) => version.startsWith(`${line}.`)))
      .map(
        (version) => `The migration of Hadoop ${version} is untested. Try it and the rollback on a test cluster first.`,
      ),
  };
}

/**
 * Why the cutover needs the operator to choose the fields of block tokens; otherwise undefined. It cannot ask Apache's
 * stopped namenodes for the versions of the datanodes, and the layout does not distinguish 3.1.3 from 3.1.4.
 */
export function findUnsetTokenFields(storage: ApacheStorage): string | undefined {
  const { key } = options.blockTokenFields;
  if (!mayRefuseTokens(storage) || storage.config.explicitKeys().includes(key)) return undefined;
  return (
    `the datanodes of a cluster with ${formatLayoutVersion(storage.version.layoutVersion)} may refuse the block tokens of rfs. ` +
    `Set ${key} in hdfs-site.xml on all machines: to hadoop-2 for datanodes before 2.10, ` +
    'to hadoop-3 for 3.0 to 3.1.3, 3.2.0 and 3.2.1, and otherwise to all'
  );
}

function mayRefuseTokens({ config, version }: ApacheStorage): boolean {
  return (
    config.get(options.blockTokens) && !layoutSupports(version.layoutVersion, LayoutFeature.SNAPSHOT_MODIFICATION_TIME)
  );
}

/**
 * The versions of the live datanodes, and that of the namenode, which stands for the dead ones. Returns the reasons as a
 * string if no namenode responds.
 */
async function fetchVersions({ config }: ApacheStorage, { user, credentials }: ApacheEnv): Promise<string[] | string> {
  const http = new HttpClient({ config, user, credentials });
  const reasons: string[] = [];
  for (const address of configuredHttpAddresses(ownNameservice(config) ?? formatAddress(rpcAddress(config)), config)) {
    const url = http.urlOf(address, '/jmx');
    url.searchParams.set('qry', 'Hadoop:service=NameNode,name=NameNodeInfo');
    try {
      const response = await http.fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
      const body = await response.text();
      if (!response.ok) throw new Error(`HTTP status ${response.status}`);
      const { SoftwareVersion, LiveNodes } = JSON.parse(body).beans[0];
      const datanodes = Object.values<{ version: unknown }>(JSON.parse(LiveNodes));
      return [...new Set([SoftwareVersion, ...datanodes.map(({ version }) => version)].map(String))];
    } catch (error) {
      reasons.push(`${url.origin}/jmx cannot be read (${describeFetchError(error as Error)})`);
    }
  }
  return reasons.join(', ');
}
