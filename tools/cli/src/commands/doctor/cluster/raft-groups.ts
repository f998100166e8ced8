import { FailureError } from '@rfs/base/failure';
import { describeGroupIncarnation } from '@rfs/namenode/consensus/peers';
import { type DoctorFinding, errorFinding, inconclusiveFinding, okFinding } from '../../../contract/index.js';
import type { RaftGroupAdminClient, RaftGroupDescription } from '../../haadmin/index.js';

const REJOIN =
  'Choose the group to keep, and stop the members of the others now. Move their name directories away except ' +
  'for the cluster secret, and restart them without --bootstrap. Then restart the datanodes.';

/** What the namenode at an RPC address says about its group. */
interface MemberResponse extends Pick<RaftGroupDescription, 'clusterId' | 'incarnation'> {
  readonly rpc: string;
}

/**
 * Checks that the namenodes of each nameservice are one Raft group, and closes `admin`. It needs no leader. Namenodes
 * that do not respond have their own finding.
 * @param nameservices for each nameservice in the settings, the RPC addresses of its namenodes
 * @returns the findings, and the addresses that have responded
 */
export async function checkRaftGroups(
  admin: RaftGroupAdminClient,
  nameservices: readonly (readonly string[])[],
): Promise<{ found: DoctorFinding[]; answering: string[] }> {
  const describeMember = (rpc: string): Promise<MemberResponse[]> =>
    admin.group(rpc, 'describe', {}).then(
      (response) => [{ ...response, rpc }],
      (error) => (error instanceof FailureError ? [] : Promise.reject(error)),
    );
  const responses = (
    await Promise.all([...new Set(nameservices.flat())].map(describeMember)).finally(() => admin.close())
  ).flat();
  const splits = splitGroups(responses);
  const distinct = [...new Map(nameservices.map((addresses) => [addresses.join(), addresses])).values()];
  const found = splits.length > 0 ? splits : distinct.flatMap((addresses) => oneCluster(addresses, responses));
  return { found, answering: responses.map(({ rpc }) => rpc) };
}

/**
 * Checks that the namenodes have the same cluster id. Namenodes that were bootstrapped separately have different ids.
 */
function oneCluster(addresses: readonly string[], responses: readonly MemberResponse[]): DoctorFinding[] {
  if (addresses.length < 2) return [];
  const members = responses.filter(({ rpc, clusterId }) => addresses.includes(rpc) && clusterId !== '');
  if (new Set(members.map(({ clusterId }) => clusterId)).size > 1) {
    const texts = members.map(({ rpc, clusterId }) => `${rpc} has ${clusterId}`);
    return [
      errorFinding(
        `The namenodes are not one Raft group. They serve different file systems: ${texts.join(', ')}.`,
        REJOIN,
      ),
    ];
  }
  const others = addresses.filter((address) => !members.some(({ rpc }) => rpc === address));
  return others.length === 0
    ? [okFinding(`The namenodes at ${addresses.join(', ')} are one Raft group.`)]
    : [inconclusiveFinding(`The Raft group of ${others.join(', ')} is unknown, so the write check was skipped there.`)];
}

/** An error for each cluster id that has several groups. */
function splitGroups(responses: readonly MemberResponse[]): DoctorFinding[] {
  const members = responses.flatMap(({ incarnation, ...rest }) => (incarnation ? [{ ...rest, incarnation }] : []));
  return [...new Set(members.map(({ clusterId }) => clusterId))].flatMap((clusterId) => {
    const own = members.filter((member) => member.clusterId === clusterId);
    const groups = [...new Map(own.map(({ incarnation }) => [incarnation.id, incarnation])).values()];
    if (groups.length < 2) return [];
    const texts = groups.map((group) => {
      const addresses = own.filter(({ incarnation }) => incarnation.id === group.id).map(({ rpc }) => rpc);
      return `${describeGroupIncarnation(group)} (${addresses.join(', ')})`;
    });
    return errorFinding(
      `Cluster ${clusterId} is split into ${groups.length} Raft groups, each with its own namespace: ${texts.join('; ')}.`,
      REJOIN,
    );
  });
}
