import { advice, type Finding, fine } from '../../contract/index.js';
import { bytes as sizeText } from '../dfsadmin/text/datanode-text.js';
import { type MemberStatus, verifiedText } from '../haadmin/index.js';

/** The process and the block map need the rest of the memory. */
const CACHEABLE_SHARE = 0.75;

/** When the members were verified, and the stores that do not fit into memory. The leader reports unhealthy members. */
export function integrityFindings(
  members: readonly Pick<MemberStatus, 'name' | 'integrity'>[],
  nowMs: number,
): Finding[] {
  const known = members.flatMap(({ name, integrity }) => (integrity === undefined ? [] : [{ name, ...integrity }]));
  const times = known
    .filter(({ problem }) => problem === undefined)
    .map((each) => `${each.name} ${verifiedText(each, nowMs)}`);
  const uncached = known.flatMap(({ name, storeBytes = 0, memoryBytes = 0 }) => {
    if (storeBytes <= CACHEABLE_SHARE * memoryBytes) return [];
    return advice(
      `The store of ${name} has ${sizeText(storeBytes)}, and its memory only ${sizeText(memoryBytes)}. Each read from its disk delays all calls.`,
      'Give the namenode more memory, or divide the namespace among more nameservices.',
    );
  });
  return times.length === 0
    ? uncached
    : [fine(`Journal and store were last verified: ${times.join(', ')}.`), ...uncached];
}
