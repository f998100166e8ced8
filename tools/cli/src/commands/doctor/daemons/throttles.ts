import { FailureError } from '@rfs/base/failure';
import { quoteShellWord } from '@rfs/base/text';
import { fetchConsoleApiJson, type NamenodeHttpContext } from '@rfs/client/http';
import type { TopActivityReport } from '@rfs/namenode/endpoints';
import { adviceFinding, type DoctorFinding, inconclusiveFinding } from '../../../contract/index.js';

/** Lists the throttled users, because a throttle stays until an operator removes it. */
export async function checkThrottles(client: NamenodeHttpContext): Promise<readonly DoctorFinding[]> {
  try {
    const { throttles } = (await fetchConsoleApiJson(client, '/api/v1/busiest')) as TopActivityReport;
    return throttles.map(({ user, callsPerSecond }) =>
      adviceFinding(
        `${user} is throttled to ${callsPerSecond} calls per second.`,
        `To remove the limit, run rfs throttle ${quoteShellWord(user)} off.`,
      ),
    );
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    return [
      inconclusiveFinding(`The throttles were not checked: ${error.message}`, 'See rfs throttle as a superuser.'),
    ];
  }
}
