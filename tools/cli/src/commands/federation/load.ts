import type { RfsAdviceProto, RfsControllerStatusProto, RfsNameserviceLoadProto } from '@rfs/protocol/messages';
import { formatTableLines } from '../../text/index.js';

/** The load of each nameservice, and its members that need attention. */
export function formatNameserviceLoad({ loads, spares }: RfsControllerStatusProto): string[] {
  const notes = loads.flatMap(({ name, facts, silentMs }) =>
    (silentMs === undefined ? (facts?.members ?? []) : []).flatMap(({ name: member, deadMs, replaces, isReader }) => {
      if (deadMs !== undefined) return [`${name}: ${member} has not responded for ${Math.round(deadMs / 1000)} s`];
      if (replaces !== undefined) return [`${name}: ${member} is catching up to replace ${replaces}`];
      return isReader ? [`${name}: ${member} is a reader`] : [];
    }),
  );
  return [
    ...formatTableLines([['LOAD', 'CALLS/S', 'CHANGES/S', 'BLOCKS', 'CPU', 'HOTTEST'], ...loads.map(loadRow)]),
    ...notes,
    ...(spares.length === 0 ? [] : [`Available spares: ${spares.join(', ')}`]),
  ];
}

/** Each piece of advice, with the command that follows it. */
export function formatFederationAdvice({ advice }: RfsControllerStatusProto): string[] {
  const lines = ({ id, action, reason, canBeFollowed }: RfsAdviceProto): string[] => [
    `Advice: ${action} ${reason}`,
    ...(canBeFollowed ? [`  rfs federation follow ${id}`] : []),
  ];
  return advice.flatMap(lines);
}

function loadRow({ name, calls, facts, silentMs, subtrees }: RfsNameserviceLoadProto): (string | undefined)[] {
  if (facts === undefined || silentMs !== undefined) return [name, ...Array<undefined>(5).fill(undefined)];
  const amount = (value: number): string => Math.round(value).toLocaleString('en-US');
  const cpus = facts.members.flatMap(({ cpu }) => (cpu === undefined ? [] : [`${Math.round(100 * cpu)}%`]));
  // In a chain of directories with the same calls, the deepest one is the most specific.
  const hottest = subtrees.findLast((subtree) => subtree.calls >= 1 && subtree.calls === subtrees[0]?.calls);
  return [name, amount(calls), amount(facts.changes), amount(facts.blocks), cpus.join(','), hottest?.path];
}
