import { FailureError } from '@rfs/base/failure';
import { type ExportClient, fetchJson } from '@rfs/client/http';
import { advice, type Finding, unknown } from '../../contract/index.js';

interface Throttles {
  readonly throttles: readonly { readonly user: string; readonly callsPerSecond: number }[];
}

/** Lists the throttled users, because a throttle stays until an operator removes it. */
export async function checkThrottles(client: ExportClient): Promise<readonly Finding[]> {
  try {
    const { throttles } = (await fetchJson(client, '/api/v1/busiest')) as Throttles;
    return throttles.map(({ user, callsPerSecond }) =>
      advice(
        `${user} is throttled to ${callsPerSecond} calls per second.`,
        `To remove the limit, run rfs throttle ${user} off.`,
      ),
    );
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    return [unknown(`The throttles were not checked: ${error.message}`, 'See rfs throttle as a superuser.')];
  }
}
