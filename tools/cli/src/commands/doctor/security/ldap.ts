import { formatAddress } from '@rfs/base/address';
import { type Address, type Config, LDAP_GROUP_MAPPING_CLASS, userAndGroupOptions } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { isRefusal } from '@rfs/protocol/exceptions';
import { protocols } from '@rfs/protocol/rpc';
import { type DoctorFinding, errorFinding, inconclusiveFinding, okFinding } from '../../../contract/index.js';
import type { DfsAdminClient } from '../../dfsadmin/index.js';
import { errorFirstLine, withProbeTimeout } from '../probes.js';

export const LDAP_CHECK_SETTINGS = { groupMapping: userAndGroupOptions.groupMapping };

/**
 * Has each namenode search LDAP, because the superuser's other calls need no groups. The name is new, so that no cache has
 * it. Closes `admin`.
 */
export async function checkLdap(admin: DfsAdminClient, config: Config, clock: Clock): Promise<DoctorFinding[]> {
  const user = `rfs-doctor-${Math.floor(clock.nowMs())}`;
  const check = async (address: Address): Promise<DoctorFinding> => {
    const namenode = `The namenode at ${formatAddress(address)}`;
    try {
      await withProbeTimeout(admin.callServer(protocols.getUserMappings, address, 'getGroupsForUser', { user }), clock);
      return okFinding(`${namenode} can search LDAP.`);
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      if (!isRefusal(error, 'IOException'))
        return inconclusiveFinding(`${namenode} was not checked for LDAP: ${errorFirstLine(error)}`);
      return errorFinding(
        `${namenode} cannot search LDAP, and refuses users whose groups it has not cached.`,
        'Its log has the cause, at "the LDAP group lookup for a user failed".',
      );
    }
  };
  try {
    if (config.get(LDAP_CHECK_SETTINGS.groupMapping) !== LDAP_GROUP_MAPPING_CLASS) return [];
    return await Promise.all(admin.members.map(({ address }) => check(address)));
  } finally {
    admin.close();
  }
}
