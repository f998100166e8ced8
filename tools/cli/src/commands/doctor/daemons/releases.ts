import type { Clock } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { adviceFinding, type DoctorFinding, inconclusiveFinding, okFinding } from '../../../contract/index.js';
import type { DfsAdminClient } from '../../dfsadmin/index.js';
import {
  type DaemonReleases,
  fetchRaftGroupStatus,
  groupDaemonsByRelease,
  type RaftGroupAdminClient,
  type RaftGroupStatus,
} from '../../haadmin/index.js';
import { runAdminCheck } from '../probes.js';
import { storeIntegrityFindings } from '../storage/integrity.js';

/**
 * Asks the members of all nameservices for their releases and their last verification, and closes `admin`.
 * @param groupAt connects to the group of the member with this RPC address, or without one to that of the settings
 */
export function checkReleasesAndIntegrity(
  admin: DfsAdminClient,
  groupAt: (rpc?: string) => RaftGroupAdminClient,
  clock: Clock,
): Promise<readonly DoctorFinding[]> {
  const statusAt = (rpc?: string) => {
    const group = groupAt(rpc);
    return fetchRaftGroupStatus(group).finally(() => group.close());
  };
  const check = { timeoutMs: 6000, notChecked: 'The releases were not checked', next: 'See rfs haadmin -status.' };
  return runAdminCheck(admin, clock, check, async () => {
    const { nameservices } = await admin.namenodes.call('rfsFederationStatus', {});
    // A cluster that never had a second nameservice lists none.
    const groups = await Promise.all(
      nameservices.length === 0
        ? [statusAt()]
        : nameservices.map(({ members }) => Promise.any(members.map(({ rpc }) => statusAt(rpc))).catch(noResponse)),
    );
    const members = groups.flatMap((group) => group.members);
    return [
      runningReleasesFinding({ members, datanodes: groups[0]?.datanodes ?? [] }),
      ...storeIntegrityFindings(members, clock.nowMs()),
    ];
  });
}

/** A nameservice that does not respond has a finding of checkFederation. */
function noResponse({ errors }: AggregateError): Pick<RaftGroupStatus, 'members' | 'datanodes'> {
  for (const error of errors) if (!(error instanceof FailureError)) throw error;
  return { members: [], datanodes: [] };
}

/** The finding about the releases in use. Mixed releases interoperate, so they are not an error. */
export function runningReleasesFinding(daemons: DaemonReleases): DoctorFinding {
  const releases = groupDaemonsByRelease(daemons);
  if (releases.length === 0)
    return inconclusiveFinding('The releases were not checked: no member was reached.', 'See rfs haadmin -status.');
  if (releases.length === 1)
    return okFinding(`All members and datanodes that respond run rfs ${releases[0]?.release}.`);
  return adviceFinding(
    `The releases are mixed. ${releases.map(({ release, daemons }) => `${release}: ${daemons}.`).join(' ')}`,
    'This is normal during an upgrade. To finish it, install the same release everywhere and restart these daemons one at a time.',
  );
}
