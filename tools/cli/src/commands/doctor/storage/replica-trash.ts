import type { Clock } from '@rfs/base/env';
import { adviceFinding, type DoctorFinding, okFinding } from '../../../contract/index.js';
import { type DfsAdminClient, queryReplicaTrash, type ReplicaTrashResponse } from '../../dfsadmin/index.js';
import { runAdminCheck } from '../probes.js';

const SEE_STATUS = 'See rfs dfsadmin -replicaTrash status';

/** Asks the live datanodes for their replica trash, and closes `admin`. Requires a superuser. */
export function checkReplicaTrash(admin: DfsAdminClient, clock: Clock): Promise<readonly DoctorFinding[]> {
  const check = {
    timeoutMs: 3000,
    notChecked: 'The replica trash was not checked',
    next: `${SEE_STATUS} as a superuser.`,
  };
  return runAdminCheck(admin, clock, check, async () => replicaTrashFindings(await queryReplicaTrash(admin, 'status')));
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
