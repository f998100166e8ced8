import type { Clock } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { adviceFinding, type DoctorFinding, inconclusiveFinding, okFinding } from '../../contract/index.js';
import { type DfsAdminClient, queryReplicaTrash, type ReplicaTrashResponse } from '../dfsadmin/index.js';

const TIMEOUT_MS = 3000;
const SEE_STATUS = 'See rfs dfsadmin -replicaTrash status';

/** Asks the live datanodes for their replica trash, and closes `admin`. Requires a superuser. */
export async function checkReplicaTrash(admin: DfsAdminClient, clock: Clock): Promise<readonly DoctorFinding[]> {
  // Closing ends the calls that still wait.
  const timer = clock.setTimer(TIMEOUT_MS, () => admin.close());
  try {
    return replicaTrashFindings(await queryReplicaTrash(admin, 'status'));
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    return [
      inconclusiveFinding(
        `The replica trash was not checked: ${error.message.split('\n')[0]}`,
        `${SEE_STATUS} as a superuser.`,
      ),
    ];
  } finally {
    timer.cancel();
    admin.close();
  }
}

/** The findings for the datanodes' responses. Without datanodes there is no finding. */
export function replicaTrashFindings(responses: readonly ReplicaTrashResponse[]): readonly DoctorFinding[] {
  const found: DoctorFinding[] = [];
  const replicas = responses.reduce((sum, response) => sum + ('error' in response ? 0 : response.replicas), 0);
  const failed = responses.filter((response) => 'error' in response).length;
  if (replicas > 0) {
    const next =
      'This is normal if files were deleted by fsck, or while a datanode was down. If files or blocks are missing, start the ' +
      'namenode with the correct name directory and run rfs dfsadmin -replicaTrash restore before the replicas ' +
      'expire.';
    found.push(adviceFinding(`Replicas in the trash of the datanodes: ${replicas}.`, next));
  }
  if (failed > 0)
    found.push(adviceFinding(`Datanodes that did not report their replica trash: ${failed}.`, SEE_STATUS));
  return found.length > 0 || responses.length === 0
    ? found
    : [okFinding('The replica trash of the live datanodes is empty.')];
}
