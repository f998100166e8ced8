import { parseAddress } from '@rfs/base/address';
import { type Failure, isFailure } from '@rfs/base/failure';
import { superuserRefusal } from '@rfs/protocol/exceptions';
import { Type } from '@sinclair/typebox';
import { MAX_LISTED_FILES, type StopVerdict } from '../../../admin/index.js';
import { conditionName } from '../../../consensus/integrity/index.js';
import { type DescribeGroupResponseProto, MemberRole, type MemberStateProto } from '../../../generated/raft.js';
import { stopVerdict } from '../contract/admin.js';
import type { PeerEndpoints } from '../peer-endpoints.js';
import { get, type Route } from '../route.js';

/** The maximum lag of a remaining member. With a larger lag, the member would delay commits while it catches up. */
const MAX_LAG_ENTRIES = 10_000;

export interface StopOptions {
  readonly group: () => DescribeGroupResponseProto;
  readonly checkDatanodeStop: (
    names: string[],
    isPermanent: boolean,
    done: (verdict: StopVerdict | Failure) => void,
  ) => void;
}

/** The fields of a member's `/health` response that the stop check reads. */
export interface MemberHealth {
  readonly ready: boolean;
  readonly safeMode?: boolean;
}

/** The route of `rfs ok-to-stop`. */
export function stopRoute({ group, checkDatanodeStop }: StopOptions, others: Pick<PeerEndpoints, 'read'>): Route {
  const healthOf = async ({ member }: MemberStateProto): Promise<MemberHealth | undefined> => {
    const response = await others.read(member.http, '/health');
    return response?.status === 200 ? JSON.parse(response.body) : undefined;
  };
  return get('/ok-to-stop', {
    summary: 'The reasons why some daemons must not stop now, in any nameservice. Only for superusers.',
    by: 'leader',
    query: {
      datanodes: Type.String({
        default: '',
        description: 'Comma-separated host names or IP addresses, with or without the port.',
      }),
      namenodes: Type.String({ default: '', description: 'Comma-separated member names, hosts or RPC addresses.' }),
      permanently: Type.Boolean({ default: false, description: 'The daemons will not return.' }),
    },
    reply: stopVerdict,
    parts: { path: () => '/', join: joinVerdicts },
    async run({ caller, query }) {
      if (!caller.superuserByRight) return superuserRefusal(caller.user);
      const [datanodes = [], namenodes = []] = [query.datanodes, query.namenodes].map((text) =>
        text.split(',').filter(Boolean),
      );
      const blocks = await new Promise<StopVerdict | Failure>((done) =>
        checkDatanodeStop(datanodes, query.permanently, done),
      );
      if (isFailure(blocks) || namenodes.length === 0) return blocks;
      const described = group();
      const health = await Promise.all(described.members.map(healthOf));
      return joinVerdicts([blocks, checkMemberStop(described, health, namenodes, query.permanently)]);
    },
  });
}

/**
 * Checks that the members that stay can elect a leader that accepts changes at once.
 * @param group as the leader sees it
 * @param health for each member; undefined if it does not respond
 */
export function checkMemberStop(
  { members, self, committedIndex }: Pick<DescribeGroupResponseProto, 'members' | 'self' | 'committedIndex'>,
  health: readonly (MemberHealth | undefined)[],
  names: readonly string[],
  isPermanent: boolean,
): StopVerdict {
  const isNamed = ({ member }: MemberStateProto, name: string) =>
    [member.name, member.rpc, parseAddress(member.rpc)?.host].includes(name);
  const stopping = members.filter((each) => names.some((name) => isNamed(each, name)));
  const knownNamenodes = names.filter((name) => members.some((each) => isNamed(each, name)));
  const verdict = (reasons: string[]): StopVerdict => ({ reasons, files: [], knownDatanodes: [], knownNamenodes });
  if (isPermanent) {
    return verdict(stopping.map(({ member }) => `${member.name} is a member of the Raft group.`));
  }
  const isLeaderInSafeMode = health[members.findIndex(({ member }) => member.id === self)]?.safeMode === true;
  const faultOf = (each: MemberStateProto): string | undefined => {
    const state = health[members.indexOf(each)];
    const isLeader = each.member.id === self;
    if (each.integrity?.problem !== undefined) return `is not healthy (${conditionName(each.integrity.condition)})`;
    if (!state?.ready || !(isLeader || each.reachable)) return 'is down or not ready';
    if (!isLeader && committedIndex - (each.matchIndex ?? 0) > MAX_LAG_ENTRIES) return 'is catching up';
    return state.safeMode && !isLeaderInSafeMode ? 'is still in safe mode' : undefined;
  };
  const voters = members.filter(({ voter }) => voter);
  const staying = voters.filter((each) => !stopping.includes(each));
  const able = staying.filter((each) => faultOf(each) === undefined);
  const quorum = (voters.length >> 1) + 1;
  const hasNamenode = able.some(({ member }) => member.role !== MemberRole.JOURNAL);
  if (staying.length === voters.length || (able.length >= quorum && hasNamenode)) return verdict([]);
  const first =
    able.length >= quorum
      ? 'No namenode would remain.'
      : `${able.length} of ${voters.length} voters would remain, and a quorum is ${quorum}.`;
  const faults = staying.filter((each) => !able.includes(each)).map((each) => `${each.member.name} ${faultOf(each)}.`);
  return verdict([first, ...faults]);
}

function joinVerdicts(verdicts: readonly StopVerdict[]): StopVerdict {
  const all = (field: keyof StopVerdict): string[] => [...new Set(verdicts.flatMap((verdict) => verdict[field]))];
  return {
    reasons: all('reasons'),
    files: all('files').sort().slice(0, MAX_LISTED_FILES),
    knownDatanodes: all('knownDatanodes'),
    knownNamenodes: all('knownNamenodes'),
  };
}
