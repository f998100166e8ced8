import { minOf } from '@rfs/base/collections';
import { pluralizeCount } from '@rfs/base/text';
import type { ClusterOverview } from '../schemas/overview.js';

type Tolerance = Omit<ClusterOverview['tolerance'], 'text'>;

/** How many of the healthy voters of a Raft group may fail while a majority and a namenode remain. */
export function toleratedVoterFailures(
  members: readonly { votes: boolean; isHealthy: boolean; isJournal: boolean }[],
): number {
  const voters = members.filter(({ votes }) => votes);
  const running = voters.filter(({ isHealthy }) => isHealthy);
  const namenodes = running.filter(({ isJournal }) => !isJournal);
  return Math.max(0, Math.min(running.length - ((voters.length >> 1) + 1), namenodes.length - 1));
}

/** The lowest of the numbers of several nameservices; null if there is none. */
export function minOrNull(numbers: readonly (number | undefined)[]): number | null {
  const known = numbers.filter((number) => number !== undefined);
  return known.length === 0 ? null : minOf(known);
}

/** @param hasData false leaves out the datanodes and racks */
export function formatFailureTolerance({ namenodes, datanodes, racks }: Tolerance, hasData: boolean): string {
  const parts: [number | null, string][] = [[namenodes, 'namenode']];
  if (hasData) parts.push([datanodes, 'datanode'], [racks, 'rack']);
  const texts = parts.map(([count, what]) => (count === null ? `${what}s unknown` : pluralizeCount(count, what)));
  return `Failures that the cluster can tolerate now: ${texts.join(', ')}.`;
}
