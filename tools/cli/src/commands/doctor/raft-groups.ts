import { FailureError } from '@rfs/base/failure';
import { describeIncarnation } from '@rfs/namenode/consensus/peers';
import type { GroupAdmin, GroupDescription } from '../haadmin/index.js';
import { type Finding, failed } from './finding.js';

/** What the namenode at an RPC address says about its group. */
interface Answer extends Pick<GroupDescription, 'clusterId' | 'incarnation'> {
  readonly rpc: string;
}

/**
 * Looks for two Raft groups with one cluster id, and closes `admin`. It needs no leader. Namenodes that do not answer have
 * their own finding.
 * @param addresses the RPC addresses of the namenodes of all nameservices in the settings
 */
export async function checkRaftGroups(admin: GroupAdmin, addresses: readonly string[]): Promise<Finding[]> {
  const ask = (rpc: string): Promise<Answer[]> =>
    admin.group(rpc, 'describe', {}).then(
      (answer) => [{ ...answer, rpc }],
      (error) => (error instanceof FailureError ? [] : Promise.reject(error)),
    );
  const answers = await Promise.all([...new Set(addresses)].map(ask)).finally(() => admin.close());
  return splitGroups(answers.flat());
}

/** An error for each cluster id that has several groups. */
function splitGroups(answers: readonly Answer[]): Finding[] {
  const members = answers.flatMap(({ incarnation, ...rest }) => (incarnation ? [{ ...rest, incarnation }] : []));
  return [...new Set(members.map(({ clusterId }) => clusterId))].flatMap((clusterId) => {
    const own = members.filter((member) => member.clusterId === clusterId);
    const groups = [...new Map(own.map(({ incarnation }) => [incarnation.id, incarnation])).values()];
    if (groups.length < 2) return [];
    const texts = groups.map((group) => {
      const addresses = own.filter(({ incarnation }) => incarnation.id === group.id).map(({ rpc }) => rpc);
      return `${describeIncarnation(group)} (${addresses.join(', ')})`;
    });
    return failed(
      `Cluster ${clusterId} is split into ${groups.length} Raft groups, each with its own namespace: ${texts.join('; ')}.`,
      'Choose the group to keep, and stop the members of the others now. Move their name directories away except for the cluster ' +
        'secret, and start them again. Then restart the datanodes.',
    );
  });
}
