import { compareUtf8 } from '@rfs/base/bytes';
import { maxOf } from '@rfs/base/collections';
import { HEALTH_PROBLEM_KINDS } from '@rfs/namenode/admin';
import type { healthReportSchema, ProblemCauseJson } from '@rfs/namenode/endpoints';
import { SEVERITY_RANK } from '@rfs/namenode/endpoints';
import type { Static } from '@sinclair/typebox';
import type { SpaceUsageJson } from '../contract/space.js';

type Health = Static<typeof healthReportSchema>;
type Size = 'lengthBytes' | 'spaceBytes' | 'files' | 'directories';

/** The space of one entry, from the replies of all nameservices that have it. Each lists all shared directories. */
export function mergeSpaceUsage(parts: readonly SpaceUsageJson[], by: 'bytes' | 'files', top: number): SpaceUsageJson {
  const { children: _children, rest: _rest, ...first } = parts[0] as SpaceUsageJson;
  if (parts.length === 1 || first.files === null) return parts[0] as SpaceUsageJson;
  const sizes = sizesOf((size) => sum(parts, (part) => part[size] ?? 0));
  const whole = {
    ...first,
    ...sizes,
    partial: parts.some(({ partial }) => partial),
    modifiedMs: maxOf(parts.map(({ modifiedMs }) => modifiedMs)),
    quota: parts.find(({ quota }) => quota !== null)?.quota ?? null,
  };
  if (parts.some(({ children }) => children === undefined)) return whole;
  const entries = grouped(
    parts.flatMap(({ children = [] }) => children),
    ({ name }) => name,
  );
  const weight = (entry: SpaceUsageJson): number =>
    by === 'bytes' ? (entry.spaceBytes ?? 0) : (entry.files ?? 0) + (entry.directories ?? 0);
  const children = entries
    .map((same) => mergeSpaceUsage(same, by, top))
    .sort((a, b) => weight(b) - weight(a) || compareUtf8(a.name, b.name))
    .slice(0, top);
  const rest = sizesOf((size) => sizes[size] - sum(children, (child) => child[size] ?? 0));
  rest.directories -= children.filter(({ kind, files }) => kind === 'directory' && files !== null).length;
  const count = sum(parts, (part) => part.rest?.count ?? 0) + entries.length - children.length;
  return { ...whole, children, rest: { count, ...rest } };
}

/** The problems of all nameservices. With `directory`, only the worst one of each of its entries is listed. */
export function mergeProblemReports(parts: readonly Health[], limit: number, directory: string): Health {
  const total = (kind: keyof Health['counts']): number => sum(parts, ({ counts }) => counts[kind]);
  const all = parts
    .flatMap(({ problems }) => problems)
    .sort((a, b) => HEALTH_PROBLEM_KINDS.indexOf(a.kind) - HEALTH_PROBLEM_KINDS.indexOf(b.kind));
  const entryOf = ({ path }: (typeof all)[number]): string =>
    path.slice(directory.replace(/\/?$/, '/').length).split('/')[0] as string;
  const problems = directory === '' ? all : grouped(all, entryOf).flatMap((same) => same.slice(0, 1));
  return {
    atMs: maxOf(parts.map(({ atMs }) => atMs)),
    causes: grouped(
      parts.flatMap(({ causes }) => causes),
      ({ kind }) => kind,
    )
      .map(joinCause)
      .sort(worstFirst),
    causesComplete: parts.every(({ causesComplete }) => causesComplete),
    counts: {
      missing: total('missing'),
      corrupt: total('corrupt'),
      differing: total('differing'),
      underReplicated: total('underReplicated'),
      openFiles: total('openFiles'),
    },
    complete: problems.length <= limit && parts.every(({ complete }) => complete),
    problems: problems.slice(0, limit),
  };
}

function joinCause(same: ProblemCauseJson[]): ProblemCauseJson {
  return {
    ...(same.sort(worstFirst)[0] as ProblemCauseJson),
    blocks: sum(same, ({ blocks }) => blocks),
    files: sum(same, ({ files }) => files),
    unreadableFiles: sum(same, ({ unreadableFiles }) => unreadableFiles),
  };
}

function worstFirst(a: ProblemCauseJson, b: ProblemCauseJson): number {
  return SEVERITY_RANK[a.level] - SEVERITY_RANK[b.level];
}

function sizesOf(of: (size: Size) => number): Record<Size, number> {
  return {
    lengthBytes: of('lengthBytes'),
    spaceBytes: of('spaceBytes'),
    files: of('files'),
    directories: of('directories'),
  };
}

function sum<T>(items: readonly T[], of: (item: T) => number): number {
  return items.reduce((total, item) => total + of(item), 0);
}

function grouped<T>(items: readonly T[], keyOf: (item: T) => string): T[][] {
  const groups = new Map<string, T[]>();
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item]);
  return [...groups.values()];
}
