import { formatAddress, isWildcardAddress } from '@rfs/base/address';
import { type Config, s3Options } from '@rfs/base/config';
import { describeFetchError, type HttpClient } from '@rfs/client/http';
import { type DoctorFinding, errorFinding, okFinding } from '../../../contract/index.js';
import { fetchWorkerFindings, summarizeWorkerFindings } from './workers.js';

const TIMEOUT_MS = 5000;
const { s3AdminAddress } = s3Options;

/** What `checkS3` reads, besides the settings of a client. */
export const S3_CHECK_SETTINGS = { s3AdminAddress };

/** Asks the S3 gateway for its health and its workers, if the settings name one. */
export async function checkS3(config: Config, http: HttpClient, nowMs: number): Promise<DoctorFinding[]> {
  if (config.sourceOf(s3AdminAddress) === 'default') return [];
  const { host, port } = config.get(s3AdminAddress);
  const address = { host: isWildcardAddress(host) ? 'localhost' : host, port };
  const gateway = `The S3 gateway ${formatAddress(address)}`;
  try {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const response = await http.fetchWithoutLogin(http.urlOf(address, '/health'), { signal });
    const { reason } = (await response.json()) as { readonly reason?: string };
    if (response.ok) {
      const daemon = { name: gateway, key: s3Options.s3Workers.key };
      const workers = await fetchWorkerFindings(daemon, http.urlOf(address, '/metrics'), http, nowMs);
      return [okFinding(`${gateway} is ready.`), ...summarizeWorkerFindings([workers])];
    }
    return [
      errorFinding(
        `${gateway} cannot serve requests: ${reason}`,
        'The gateway needs access to the namenodes, and superuser privileges.',
      ),
    ];
  } catch (error) {
    const next = `Start the gateway ("rfs s3"), or correct ${s3AdminAddress.key}.`;
    return [errorFinding(`${gateway} does not respond: ${describeFetchError(error as Error)}`, next)];
  }
}
