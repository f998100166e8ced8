import { formatAddress, isWildcard } from '@rfs/base/address';
import { type Config, s3Options } from '@rfs/base/config';
import { type HttpClient, reasonOf } from '@rfs/client/http';
import { type Finding, failed, fine } from '../../contract/index.js';
import { askWorkers, summaryOf } from './workers.js';

const TIMEOUT_MS = 5000;
const { s3AdminAddress } = s3Options;

/** What `checkS3` reads, besides the settings of a client. */
export const S3_OPTIONS = { s3AdminAddress };

/** Asks the S3 gateway for its health and its workers, if the settings name one. */
export async function checkS3(config: Config, http: HttpClient, nowMs: number): Promise<Finding[]> {
  if (config.sourceOf(s3AdminAddress) === 'default') return [];
  const { host, port } = config.get(s3AdminAddress);
  const address = { host: isWildcard(host) ? 'localhost' : host, port };
  const gateway = `The S3 gateway ${formatAddress(address)}`;
  try {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const response = await http.fetchWithoutLogin(http.urlOf(address, '/health'), { signal });
    const { reason } = (await response.json()) as { readonly reason?: string };
    if (response.ok) {
      const daemon = { name: gateway, key: s3Options.s3Workers.key };
      const workers = await askWorkers(daemon, http.urlOf(address, '/metrics'), http, nowMs);
      return [fine(`${gateway} is ready.`), ...summaryOf([workers])];
    }
    return [
      failed(
        `${gateway} cannot serve requests: ${reason}`,
        'The gateway needs access to the namenodes, and superuser privileges.',
      ),
    ];
  } catch (error) {
    const next = `Start the gateway ("rfs s3"), or correct ${s3AdminAddress.key}.`;
    return [failed(`${gateway} does not respond: ${reasonOf(error as Error)}`, next)];
  }
}
