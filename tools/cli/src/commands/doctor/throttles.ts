import { FailureError } from '@rfs/base/failure';
import { fetchConsoleApiJson, type NamenodeHttpContext } from '@rfs/client/http';
import { adviceFinding, type DoctorFinding, inconclusiveFinding } from '../../contract/index.js';

interface Throttles {
  readonly throttles: readonly { readonly user: string; readonly callsPerSecond: number }[];
}

/** Lists the throttled users, because a throttle stays until an operator removes it. */
export async function checkThrottles(client: NamenodeHttpContext): Promise<readonly DoctorFinding[]> {
  try {
    const { throttles } = (await fetchConsoleApiJson(client, '/api/v1/busiest')) as Throttles;
    return throttles.map(({ user, callsPerSecond }) =>
      adviceFinding(
        `${user} is throttled to ${callsPerSecond} calls per second.`,
        `To remove the limit, run rfs throttle ${user} off.`,
      ),
    );
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    return [
      inconclusiveFinding(`The throttles were not checked: ${error.message}`, 'See rfs throttle as a superuser.'),
    ];
  }
}
