import type { RaftGroupDescription } from './connection.js';

/** The daemons of a cluster with their releases. */
export interface DaemonReleases {
  /** The release of a member that does not respond is undefined. */
  readonly members: readonly { readonly name: string; readonly release: string | undefined }[];
  readonly datanodes: RaftGroupDescription['datanodes'];
}

const MAX_NAMED_DATANODES = 3;

/** Each release that runs, the oldest first, with a text such as "nn1, jn1, 2 datanodes (10.0.0.1:9866, 10.0.0.2:9866)". */
export function groupDaemonsByRelease({ members, datanodes }: DaemonReleases): { release: string; daemons: string }[] {
  const releases = new Set([...members, ...datanodes].flatMap(({ release }) => release ?? []));
  return [...releases]
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .map((release) => {
      const runsIt = (each: { readonly release: string | undefined }) => each.release === release;
      const names = members.filter(runsIt).map(({ name }) => name);
      return { release, daemons: [...names, ...datanodes.filter(runsIt).map(datanodesText)].join(', ') };
    });
}

function datanodesText({ names }: DaemonReleases['datanodes'][number]): string {
  const more = names.length > MAX_NAMED_DATANODES ? ', ...' : '';
  return `${names.length} datanode${names.length === 1 ? '' : 's'} (${names.slice(0, MAX_NAMED_DATANODES).join(', ')}${more})`;
}
