/**
 * The maximum number of nameservices. It is odd, so that each nameservice's blocks spread over all subdirectories of a
 * datanode.
 */
export const MAX_NAMESERVICES = 63;
/** The number of the root group, which decides the mount table. */
export const ROOT_GROUP = 0;
/**
 * Inode ids, block ids and generation stamps are assigned to the nameservices round-robin, in ranges of this length.
 */
const RUN = 256;

/**
 * The first number after `last` that belongs to a nameservice. Nameservices thus allocate distinct numbers without
 * coordination.
 */
export function nextIdForNameservice(last: number, nameservice: number): number {
  const run = Math.floor((last + 1) / RUN);
  const ahead = (nameservice - (run % MAX_NAMESERVICES) + MAX_NAMESERVICES) % MAX_NAMESERVICES;
  return ahead === 0 ? last + 1 : (run + ahead) * RUN;
}

/** The nameservice that allocates a number. `floor` is the last number allocated before the cluster was federated. */
export function issuingNameserviceOf(id: number, floor: number): number {
  return id <= floor ? ROOT_GROUP : Math.floor(id / RUN) % MAX_NAMESERVICES;
}
