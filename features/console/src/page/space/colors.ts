import type { ChildSpaceUsage } from '../api/index.js';

/** What the treemap's colours encode. `owners` lists the owners that have their own colour. */
export type TreemapColoring = { readonly of: 'age' } | { readonly of: 'owner'; readonly owners: readonly string[] };

const DAY_MS = 86_400_000;

export const FILE_AGE_BUCKETS = [
  { text: 'modified within a week', days: 7 },
  { text: 'within a month', days: 30 },
  { text: 'within a year', days: 365 },
  { text: 'older', days: Number.POSITIVE_INFINITY },
];

const OWNER_COLORS = 6;

/** The CSS class that colours an entry of the treemap. */
export function treemapColorClass(child: ChildSpaceUsage | undefined, coloring: TreemapColoring): string {
  if (child === undefined) return 'color-rest';
  if (coloring.of === 'age') {
    const days = (Date.now() - child.modifiedMs) / DAY_MS;
    return `age-${FILE_AGE_BUCKETS.findIndex((age) => days < age.days)}`;
  }
  const index = coloring.owners.indexOf(child.owner);
  return index === -1 ? 'color-rest' : `color-${index}`;
}

/** The owners of most of what is shown, largest first. */
export function topOwnersByUsage(children: readonly ChildSpaceUsage[]): readonly string[] {
  const sums = new Map<string, number>();
  const add = (all: readonly ChildSpaceUsage[]) => {
    for (const { owner, spaceBytes, children: inner } of all) {
      if (inner === undefined) sums.set(owner, (sums.get(owner) ?? 0) + (spaceBytes ?? 0));
      else add(inner);
    }
  };
  add(children);
  return [...sums]
    .sort(([, a], [, b]) => b - a)
    .slice(0, OWNER_COLORS)
    .map(([owner]) => owner);
}
