import { formatAddress } from '@rfs/base/address';
import { namenodeOptions as options } from '@rfs/base/config';
import { configuredHttpAddresses, describeFetchError, HttpClient } from '@rfs/client/http';
import { ownNameservice } from '@rfs/client/namenodes';
import { rpcAddress } from '@rfs/namenode/node';
import { LayoutFeature, layoutSupports } from '@rfs/protocol/layout-versions';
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
  const hasTokens = config.get(options.blockTokens);
  const versions = await fetchVersions(storage, env);
  if (typeof versions === 'string') {
    const unknown = [`the Hadoop versions of the datanodes are unknown: ${versions}. Run the check while Apache runs`];
    const mayBeOld = !layoutSupports(storage.version.layoutVersion, LayoutFeature.SNAPSHOT_MODIFICATION_TIME);
    return hasTokens && mayBeOld ? { refusals: unknown, warnings: [] } : { refusals: [], warnings: unknown };
  }
  const format = blockTokenFormatOf(config);
  return {
    refusals: hasTokens ? versions.flatMap((version) => findBlockTokenIncompatibility(format, version) ?? []) : [],
    warnings: versions
      .filter((version) => !TESTED_LINES.some((line) => version.startsWith(`${line}.`)))
      .map(
        (version) => `The migration of Hadoop ${version} is untested. Try it and the rollback on a test cluster first.`,
      ),
  };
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
