import { type FileHealthProblem, getJson, liveOverview, type ProblemReport } from '../api/index.js';
import { useRequest } from '../shared/index.js';

const TEXTS: Readonly<Record<string, string>> = {
  missing: 'lost',
  corrupt: 'damaged',
  differing: 'differing',
  'under-replicated': 'at risk',
  open: 'not closed',
};

/**
 * The worst problem in or below each entry of a directory, by name. No request is sent while the cluster is healthy.
 */
export function useProblemBadges(directory: string): ReadonlyMap<string, FileHealthProblem> | undefined {
  const now = liveOverview.value;
  const counts = now ? [now.counts.blocksMissing, now.counts.blocksCorrupt, now.counts.blocksUnderReplicated] : [];
  const isHealthy = !counts.some((count) => count > 0) && now?.state.level !== 'danger';
  const read = async () => {
    if (isHealthy) return undefined;
    const { problems } = await getJson<ProblemReport>(`/problems?${new URLSearchParams({ directory, limit: '1000' })}`);
    const depth = directory.split('/').filter(Boolean).length;
    return new Map(problems.map((problem) => [problem.path.split('/')[depth + 1] ?? '', problem]));
  };
  // A request scans the block map, so it is repeated only when a count has halved or doubled.
  return useRequest(read, [directory, isHealthy, counts.map((count) => Math.floor(Math.log2(count))).join()]).value;
}

/** A word beside a file that has a problem, or beside a directory with such a file. */
export function ProblemBadge({
  problem,
  below = false,
}: {
  readonly problem: FileHealthProblem | undefined;
  readonly below?: boolean;
}) {
  if (problem === undefined) return null;
  const text = TEXTS[problem.kind] ?? problem.kind;
  return (
    <span
      class={`mark level-${problem.level === 'danger' ? 'danger' : 'warning'}`}
      title={`${problem.path}: ${problem.happened}`}
    >
      {below ? `files ${text}` : text}
    </span>
  );
}
