import { computed } from '@preact/signals';
import {
  type ClusterOverview,
  connectionProblem,
  isOverviewStale,
  liveOverview,
  type MountPointOwner,
  type StatusMessage,
} from '../api/index.js';
import { formatShortTime } from './format.js';

/** The health of the cluster. It stops showing a healthy state when no updates arrive. */
export const clusterHealth = computed(() => {
  const now = liveOverview.value;
  if (now === undefined) return undefined;
  return isOverviewStale.value || connectionProblem.value?.none ? silence(now.atMs) : now.state;
});

function silence(lastMs: number): ClusterOverview['state'] {
  const [level, text, next] = connectionProblem.value?.none
    ? ([
        'danger',
        'No namenode responds, so files cannot be read or changed.',
        'Start the namenodes. If they are running, check the network connection to them:',
      ] as const)
    : ([
        'warning',
        'The state of the cluster is unknown: this page is not receiving updates.',
        'Check from a shell:',
      ] as const);
  const old = 'The data below is from {since}.';
  return {
    level,
    text,
    sentences: [
      { kind: 'silence', level, text, sinceMs: null, advice: { text: next, commands: ['rfs doctor'] } },
      { kind: 'old', level: 'warning', text: old, sinceMs: lastMs, advice: null },
    ],
    next: null,
  };
}

/** A sentence with its time in the reader's time zone. */
export function formatStatusMessage({ text, sinceMs }: StatusMessage): string {
  return sinceMs === null ? text : text.replace('{since}', formatShortTime(sinceMs, Date.now()));
}

/** The address of the page of a member or a datanode. */
export function nodePageUrl(name: string): string {
  return `/nodes/${encodeURIComponent(name)}`;
}

/** "ns2", or for a spread directory "ns1 50 %, ns2 50 %". */
export function formatOwningNameservices(owners: readonly MountPointOwner[]): string {
  return owners
    .map(({ nameservice, percent }) => (percent === 100 ? nameservice : `${nameservice}\u00a0${percent}\u00a0%`))
    .join(', ');
}
