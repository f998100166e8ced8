import type { Clock } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { advice, type Finding, fine, unknown } from '../../contract/index.js';
import type { Admin } from '../dfsadmin/index.js';
import { type GroupAdmin, type GroupStatus, type RunningDaemons, readStatus, releasesOf } from '../haadmin/index.js';
import { integrityFindings } from './integrity.js';

const TIMEOUT_MS = 6000;

/**
 * Asks the members of all nameservices for their releases and their last verification, and closes `admin`.
 * @param groupAt connects to the group of the member with this RPC address, or without one to that of the settings
 */
export async function checkMembers(
  admin: Admin,
  groupAt: (rpc?: string) => GroupAdmin,
  clock: Clock,
): Promise<readonly Finding[]> {
  const timer = clock.setTimer(TIMEOUT_MS, () => admin.close());
  const statusAt = (rpc?: string) => {
    const group = groupAt(rpc);
    return readStatus(group).finally(() => group.close());
  };
  try {
    const { nameservices } = await admin.namenodes.call('rfsFederationStatus', {});
    // A cluster that never had a second nameservice lists none.
    const groups = await Promise.all(
      nameservices.length === 0
        ? [statusAt()]
        : nameservices.map(({ members }) => Promise.any(members.map(({ rpc }) => statusAt(rpc))).catch(noResponse)),
    );
    const members = groups.flatMap((group) => group.members);
    return [
      releaseFinding({ members, datanodes: groups[0]?.datanodes ?? [] }),
      ...integrityFindings(members, clock.nowMs()),
    ];
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    return [unknown(`The releases were not checked: ${error.message.split('\n')[0]}`, 'See rfs haadmin -status.')];
  } finally {
    timer.cancel();
    admin.close();
  }
}

/** A nameservice that does not respond has a finding of checkFederation. */
function noResponse({ errors }: AggregateError): Pick<GroupStatus, 'members' | 'datanodes'> {
  for (const error of errors) if (!(error instanceof FailureError)) throw error;
  return { members: [], datanodes: [] };
}

/** The finding about the releases in use. Mixed releases interoperate, so they are not an error. */
export function releaseFinding(daemons: RunningDaemons): Finding {
  const releases = releasesOf(daemons);
  if (releases.length === 0)
    return unknown('The releases were not checked: no member was reached.', 'See rfs haadmin -status.');
  if (releases.length === 1) return fine(`All members and datanodes that respond run rfs ${releases[0]?.release}.`);
  return advice(
    `The releases are mixed. ${releases.map(({ release, daemons }) => `${release}: ${daemons}.`).join(' ')}`,
    'This is normal during an upgrade. To finish it, install the same release everywhere and restart these daemons one at a time.',
  );
}
