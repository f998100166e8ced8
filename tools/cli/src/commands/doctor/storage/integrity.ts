import { adviceFinding, type DoctorFinding, okFinding } from '../../../contract/index.js';
import { formatBytesWithUnit as sizeText } from '../../dfsadmin/text/datanode-text.js';
import { formatLastScrubAge, type RaftMemberStatus } from '../../haadmin/index.js';

/** The process and the block map need the rest of the memory. */
const CACHEABLE_SHARE = 0.75;

/** When the members were verified, and the stores that do not fit into memory or cannot be copied. The leader reports unhealthy members. */
export function storeIntegrityFindings(
  members: readonly Pick<RaftMemberStatus, 'name' | 'integrity'>[],
  nowMs: number,
): DoctorFinding[] {
  const known = members.flatMap(({ name, integrity }) => (integrity === undefined ? [] : [{ name, ...integrity }]));
  const times = known
    .filter(({ problem }) => problem === undefined)
    .map((each) => `${each.name} ${formatLastScrubAge(each, nowMs)}`);
  const uncached = known.flatMap(({ name, storeBytes = 0, memoryBytes = 0 }) => {
    if (storeBytes <= CACHEABLE_SHARE * memoryBytes) return [];
    return adviceFinding(
      `The store of ${name} has ${sizeText(storeBytes)}, and its memory only ${sizeText(memoryBytes)}. Each read from its disk delays all calls.`,
      'Give the namenode more memory, or divide the namespace among more nameservices.',
    );
  });
  const uncopied = known.flatMap(({ name, copyProblem }) =>
    copyProblem === undefined
      ? []
      : adviceFinding(`${name} ${copyProblem}.`, 'Check the disk of its first name directory, and add space.'),
  );
  const verified = times.length === 0 ? [] : [okFinding(`Journal and store were last verified: ${times.join(', ')}.`)];
  return [...verified, ...uncached, ...uncopied];
}
