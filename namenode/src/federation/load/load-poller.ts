import type { Clock } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import type { RfsNameserviceLoadProto, RfsSubtreeLoadProto } from '@rfs/protocol/messages';
import type { NamenodeLoadProto } from '../../generated/load.js';
import type { Nameservice } from '../../generated/mounts.js';
import type { FederationLinks } from '../links/index.js';

/** A report older than this is stale. */
export const LOAD_REPORT_LIFETIME_MS = 5000;

interface Report extends NamenodeLoadProto {
  /** The arrival time, on the monotonic clock. */
  readonly atMs: number;
}

/** The load reports of one nameservice. */
class Reports {
  /** The newest report of each member, by name. */
  readonly newest = new Map<string, Report>();
  /** The members with an outstanding request. */
  readonly requested = new Set<string>();
  /** The newest report of the leader with the highest term. */
  leader: Report | undefined;
  readonly sinceMs: number;

  constructor(sinceMs: number) {
    this.sinceMs = sinceMs;
  }
}

/** Polls the load of every namenode, because followers also serve reads. A hung namenode does not delay the others. */
export class NamenodeLoadPoller {
  private readonly links: FederationLinks;
  private readonly clock: Clock;
  /** Indexed by nameservice number. */
  private readonly groups: Reports[] = [];

  constructor(links: FederationLinks, clock: Clock) {
    this.links = links;
    this.clock = clock;
  }

  /** Requests each namenode's load, and sends it the `known` loads of all nameservices. */
  request(nameservices: readonly Nameservice[], known: readonly RfsNameserviceLoadProto[], halfLifeMs: number): void {
    const request = { halfLifeMs, nameservices: known.map((load) => ({ ...load, subtrees: [] })) };
    for (const [number, { name, members }] of nameservices.entries()) {
      const reports = this.reportsOf(number);
      for (const member of members.filter((each) => !reports.requested.has(each.name))) {
        reports.requested.add(member.name);
        this.links.call(member, 'load', request, (response) => {
          reports.requested.delete(member.name);
          // A spare may have been reassigned to another nameservice.
          if (isFailure(response) || (response.nameservice !== name && nameservices.length > 1)) return;
          const report = { ...response, atMs: this.clock.monotonicMs() };
          const { leader } = reports;
          reports.newest.set(member.name, report);
          const isDeposed = leader !== undefined && this.isFresh(leader) && termOf(report) < termOf(leader);
          if (report.facts !== undefined && !isDeposed) reports.leader = report;
        });
      }
    }
  }

  loads(nameservices: readonly Nameservice[]): RfsNameserviceLoadProto[] {
    return nameservices.map(({ name, isRemoved }, number) => {
      if (isRemoved) return { name, calls: 0, subtrees: [] };
      const { newest, leader, sinceMs } = this.reportsOf(number);
      for (const [member, report] of newest) if (!this.isFresh(report)) newest.delete(member);
      const silentMs = Math.round(this.clock.monotonicMs() - (leader?.atMs ?? sinceMs));
      const facts = leader?.facts;
      return {
        name,
        silentMs: silentMs < LOAD_REPORT_LIFETIME_MS ? undefined : silentMs,
        facts: facts && {
          ...facts,
          members: facts.members.map((each) => ({ ...each, cpu: newest.get(each.name)?.cpu })),
        },
        calls: [...newest.values()].reduce((sum, { calls }) => sum + calls, 0),
        subtrees: together([...newest.values()].flatMap(({ subtrees }) => subtrees)),
      };
    });
  }

  /** The id that the members of a Raft group share; undefined before the group's first report. */
  groupIdOf(nameservice: number): string | undefined {
    return this.groups[nameservice]?.leader?.groupId;
  }

  private reportsOf(nameservice: number): Reports {
    this.groups[nameservice] ??= new Reports(this.clock.monotonicMs());
    return this.groups[nameservice];
  }

  private isFresh({ atMs }: Report): boolean {
    return this.clock.monotonicMs() - atMs < LOAD_REPORT_LIFETIME_MS;
  }
}

function termOf({ facts }: Report): number {
  return facts?.term ?? 0;
}

/** Merges the subtree loads of a group's namenodes, which have the same entries but serve different calls. */
function together(subtrees: readonly RfsSubtreeLoadProto[]): RfsSubtreeLoadProto[] {
  const byPath = new Map<string, RfsSubtreeLoadProto>();
  for (const subtree of subtrees) {
    const other = byPath.get(subtree.path);
    byPath.set(subtree.path, {
      ...subtree,
      calls: subtree.calls + (other?.calls ?? 0),
      spreadableCalls: subtree.spreadableCalls + (other?.spreadableCalls ?? 0),
      spreadableEntries: Math.max(subtree.spreadableEntries, other?.spreadableEntries ?? 0),
    });
  }
  return [...byPath.values()].sort((a, b) => b.calls - a.calls || b.entries - a.entries);
}
