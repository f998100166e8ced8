import { FailureError } from '@rfs/base/failure';
import { systemClock } from '@rfs/base/system';
import { formatIntegrityCondition } from '@rfs/namenode/consensus/integrity';
import type { MemberIntegrityProto } from '@rfs/namenode/generated/raft';
import { formatTableLines } from '../../text/index.js';
import type { RaftGroupAdminClient, RaftGroupDescription } from './connection.js';
import { groupDaemonsByRelease } from './releases.js';

/** A member of the group, as described by itself and by its leader. */
export interface RaftMemberStatus {
  /** Raft id. */
  readonly id: number;
  readonly name: string;
  readonly role: 'namenode' | 'journal';
  readonly state: 'active' | 'standby' | 'journal' | 'unreachable';
  readonly votes: boolean;
  readonly rpc: string;
  readonly http: string;
  /** Such as 1.0.0. It is undefined for a member that does not respond, as are the term and the indexes. */
  readonly release: string | undefined;
  readonly term: number | undefined;
  readonly firstIndex: number | undefined;
  readonly lastIndex: number | undefined;
  readonly committedIndex: number | undefined;
  readonly appliedIndex: number | undefined;
  /** The number of entries that the leader has but that are not durable on this member, as far as the leader knows. */
  readonly lag: number | undefined;
  /** The progress of fetching a Raft snapshot from another member, in percent; undefined unless a fetch is running. */
  readonly fetchedPercent: number | undefined;
  /** Why the member refuses changes, while another Raft group serves the same cluster. */
  readonly conflict?: string | undefined;
  /** Why the member is unreachable although a node responds at its address. */
  readonly replacement?: string | undefined;
  /** Undefined for a member that does not respond. */
  readonly integrity?: (Omit<MemberIntegrityProto, 'condition'> & { readonly condition: string }) | undefined;
}

export interface RaftGroupStatus {
  readonly clusterId: string;
  /** The name of the leader; undefined when there is none. */
  readonly leader: string | undefined;
  readonly term: number;
  readonly members: readonly RaftMemberStatus[];
  /** The live datanodes, by the release that they run. */
  readonly datanodes: RaftGroupDescription['datanodes'];
  /** The version of the log's rules; undefined if no namenode responds. */
  readonly version: number | undefined;
  /** A newer log version that the leader supports, and the members that block the upgrade to it. */
  readonly nextVersion: { readonly version: number; readonly waitsFor: readonly string[] } | undefined;
}

const ROLE_JOURNAL = 2;

/** Asks the leader, and then each member about itself. Throws FailureError when no member responds. */
export async function fetchRaftGroupStatus(admin: RaftGroupAdminClient): Promise<RaftGroupStatus> {
  const group = await admin.describe();
  const members = await Promise.all(
    group.members.map(async (listed): Promise<RaftMemberStatus> => {
      const { member } = listed;
      const response = await describeOne(admin, member.rpc);
      // A node that lost its disk responds at the same address, but is not that member any more.
      const own = response?.self === member.id ? response : undefined;
      const role = member.role === ROLE_JOURNAL ? 'journal' : 'namenode';
      const integrity = own?.members.find((each) => each.member.id === member.id)?.integrity;
      const matched = listed.matchIndex;
      return {
        id: member.id,
        name: member.name,
        role,
        state: own === undefined ? 'unreachable' : role === 'journal' ? role : own.leading ? 'active' : 'standby',
        votes: listed.voter,
        rpc: member.rpc,
        http: member.http,
        release: own?.release,
        term: own?.term,
        firstIndex: own?.firstIndex,
        lastIndex: own?.lastIndex,
        committedIndex: own?.committedIndex,
        appliedIndex: own?.appliedIndex,
        lag:
          matched === undefined || (matched === 0 && !listed.reachable)
            ? undefined
            : Math.max(0, group.lastIndex - matched),
        fetchedPercent: own?.fetchedPercent,
        conflict: own?.conflict,
        replacement: response === own ? undefined : replacementText(member),
        integrity: integrity && { ...integrity, condition: formatIntegrityCondition(integrity.condition) },
      };
    }),
  );
  const leader = group.members.find(({ member }) => member.id === group.leader)?.member.name;
  const { clusterId, term, datanodes, version, nextVersion } = group;
  return { clusterId, leader, term, members, datanodes, version, nextVersion };
}

/** The status as a table for people. */
export function formatRaftGroupStatus(status: RaftGroupStatus, nowMs = systemClock.nowMs()): string {
  const { clusterId, leader, term, members, version, nextVersion } = status;
  const head = [
    'ID',
    'NAME',
    'STATE',
    'VOTES',
    'TERM',
    'FIRST',
    'LAST',
    'COMMITTED',
    'APPLIED',
    'LAG',
    'RPC',
    'RELEASE',
    'CONDITION',
    'VERIFIED',
  ];
  const rows = members.map((each) => [
    each.id,
    each.name,
    stateText(each),
    each.votes ? 'yes' : 'no',
    each.term,
    each.firstIndex,
    each.lastIndex,
    each.committedIndex,
    each.appliedIndex,
    each.lag,
    each.rpc,
    each.release,
    each.integrity?.condition,
    each.integrity && formatLastScrubAge(each.integrity, nowMs),
  ]);
  const reported = new Set(members.flatMap((each) => [each.conflict, each.replacement, each.integrity?.problem]));
  const problems = [...reported].flatMap((problem) => (problem === undefined ? [] : ['', problem]));
  const title = `Cluster ${clusterId}, term ${term}, leader ${leader ?? 'nobody'}`;
  const releases = groupDaemonsByRelease(status);
  const mixed =
    releases.length > 1
      ? ['', 'The releases are mixed:', ...releases.map(({ release, daemons }) => `  ${release}: ${daemons}`)]
      : [];
  const upgrade =
    nextVersion === undefined || nextVersion.waitsFor.length === 0
      ? []
      : [
          '',
          `The upgrade is not finished: the log stays at version ${version} and advances to version ${nextVersion.version} when all`,
          `members run the new release. Waiting for ${nextVersion.waitsFor.join(', ')}.`,
        ];
  return `${[title, '', ...formatTableLines([head, ...rows]), ...problems, ...mixed, ...upgrade].join('\n')}\n`;
}

/** When a member's last scrub has ended, such as "5 min ago". */
export function formatLastScrubAge({ verifiedMs }: Pick<MemberIntegrityProto, 'verifiedMs'>, nowMs: number): string {
  if (verifiedMs === undefined) return 'never';
  const minutes = Math.max(0, Math.floor((nowMs - verifiedMs) / 60_000));
  return minutes < 120 ? `${minutes} min ago` : `${Math.floor(minutes / 60)} h ago`;
}

function stateText({ state, fetchedPercent }: RaftMemberStatus): string {
  return fetchedPercent === undefined ? state : `${state}, fetching snapshot ${fetchedPercent}%`;
}

function replacementText({ name, rpc }: Pick<RaftMemberStatus, 'name' | 'rpc'>): string {
  return (
    `The node at ${rpc} responds, but its name directory does not hold the journal of ${name}. Check that the right disk is ` +
    'mounted. If the directory is lost, see "Replace a namenode disk" in docs/operate/disks.md.'
  );
}

/** What the node at an address reports about itself; undefined if it does not respond. */
async function describeOne(admin: RaftGroupAdminClient, rpc: string): Promise<RaftGroupDescription | undefined> {
  try {
    return await admin.group(rpc, 'describe', {});
  } catch (error) {
    if (error instanceof FailureError) return undefined;
    throw error;
  }
}
