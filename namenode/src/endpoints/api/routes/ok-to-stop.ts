import { intendedHost, parseAddress } from '@rfs/base/address';
import { type Failure, isFailure } from '@rfs/base/failure';
import { superuserRefusal } from '@rfs/protocol/exceptions';
import { Type } from '@sinclair/typebox';
import { MAX_OK_TO_STOP_LISTED_FILES, type OkToStopVerdict } from '../../../admin/index.js';
import { formatIntegrityCondition } from '../../../consensus/integrity/index.js';
import { type DescribeGroupResponseProto, MemberRole, type MemberStateProto } from '../../../generated/raft.js';
import type { PeerHttpClient } from '../peer-http-client.js';
import { type ApiRoute, defineGetRoute } from '../route.js';
import { okToStopVerdictSchema } from '../schemas/admin.js';

/** The maximum lag of a remaining member. With a larger lag, the member would delay commits while it catches up. */
const MAX_LAG_ENTRIES = 10_000;

export interface OkToStopRouteOptions {
  readonly group: () => DescribeGroupResponseProto;
  readonly checkDatanodeStop: (
    names: string[],
    isPermanent: boolean,
    done: (verdict: OkToStopVerdict | Failure) => void,
  ) => void;
}

/** The fields of a member's `/health` response that the stop check reads. */
export interface MemberHealth {
  readonly ready: boolean;
  readonly safeMode?: boolean;
}

/** The route of `rfs ok-to-stop`. */
export function okToStopRoute(
  { group, checkDatanodeStop }: OkToStopRouteOptions,
  others: Pick<PeerHttpClient, 'read'>,
): ApiRoute {
  const healthOf = async ({ member }: MemberStateProto): Promise<MemberHealth | undefined> => {
    const response = await others.read(member.http, '/health');
    return response?.status === 200 ? JSON.parse(response.body) : undefined;
  };
  return defineGetRoute('/ok-to-stop', {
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
    reply: okToStopVerdictSchema,
    parts: { path: () => '/', join: joinVerdicts },
    async run({ caller, query }) {
      if (!caller.superuserByRight) return superuserRefusal(caller.user);
      const [datanodes = [], namenodes = []] = [query.datanodes, query.namenodes].map((text) =>
        text.split(',').filter(Boolean),
      );
      const blocks = await new Promise<OkToStopVerdict | Failure>((done) =>
        checkDatanodeStop(datanodes, query.permanently, done),
      );
      if (isFailure(blocks) || namenodes.length === 0) return blocks;
      const described = group();
      const health = await Promise.all(described.members.map(healthOf));
      return joinVerdicts([blocks, checkMembersOkToStop(described, health, namenodes, query.permanently)]);
    },
  });
}

/**
 * Checks that the members that stay can elect a leader that accepts changes at once.
 * @param group as the leader sees it
 * @param health for each member; undefined if it does not respond
 */
export function checkMembersOkToStop(
  { members, self, committedIndex }: Pick<DescribeGroupResponseProto, 'members' | 'self' | 'committedIndex'>,
  health: readonly (MemberHealth | undefined)[],
  names: readonly string[],
  isPermanent: boolean,
): OkToStopVerdict {
  const hosts = members.flatMap(({ member }) => parseAddress(member.rpc)?.host ?? []);
  const isNamed = ({ member }: MemberStateProto, name: string) =>
    [member.name, member.rpc].includes(name) || parseAddress(member.rpc)?.host === intendedHost(name, hosts);
  const stopping = members.filter((each) => names.some((name) => isNamed(each, name)));
  const knownNamenodes = names.filter((name) => members.some((each) => isNamed(each, name)));
  const verdict = (reasons: string[]): OkToStopVerdict => ({ reasons, files: [], knownDatanodes: [], knownNamenodes });
  if (isPermanent) {
    return verdict(stopping.map(({ member }) => `${member.name} is a member of the Raft group.`));
  }
  const isLeaderInSafeMode = health[members.findIndex(({ member }) => member.id === self)]?.safeMode === true;
  const isStarting = (each: MemberStateProto): boolean =>
    health[members.indexOf(each)]?.safeMode === true && !isLeaderInSafeMode;
  const faultOf = (each: MemberStateProto): string | undefined => {
    const state = health[members.indexOf(each)];
    const isLeader = each.member.id === self;
    if (each.integrity?.problem !== undefined)
      return `is not healthy (${formatIntegrityCondition(each.integrity.condition)})`;
    if (!state?.ready || !(isLeader || each.reachable)) return 'is down or not ready';
    if (!isLeader && committedIndex - (each.matchIndex ?? 0) > MAX_LAG_ENTRIES) return 'is catching up';
    return isStarting(each) ? 'is still in safe mode' : undefined;
  };
  const voters = members.filter(({ voter }) => voter);
  const staying = voters.filter((each) => !stopping.includes(each));
  const able = staying.filter((each) => faultOf(each) === undefined);
  const quorum = (voters.length >> 1) + 1;
  const hasNamenode = able.some(({ member }) => member.role !== MemberRole.JOURNAL);
  if (staying.length === voters.length) return verdict([]);
  if (able.length >= quorum && hasNamenode) {
    // Any voter can become the next leader, and one in safe mode accepts no changes until the datanodes have reported.
    const starting = stopping.some(({ member }) => member.id === self) ? staying.filter(isStarting) : [];
    return verdict(starting.map(({ member }) => `${member.name} is still in safe mode, and could become the leader.`));
  }
  const first =
    able.length >= quorum
      ? 'No namenode would remain.'
      : `${able.length} of ${voters.length} voters would remain, and a quorum is ${quorum}.`;
  const faults = staying.filter((each) => !able.includes(each)).map((each) => `${each.member.name} ${faultOf(each)}.`);
  return verdict([first, ...faults]);
}

function joinVerdicts(verdicts: readonly OkToStopVerdict[]): OkToStopVerdict {
  const all = (field: keyof OkToStopVerdict): string[] => [...new Set(verdicts.flatMap((verdict) => verdict[field]))];
  return {
    reasons: all('reasons'),
    files: all('files').sort().slice(0, MAX_OK_TO_STOP_LISTED_FILES),
    knownDatanodes: all('knownDatanodes'),
    knownNamenodes: all('knownNamenodes'),
  };
}
