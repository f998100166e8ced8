/**
 * The version of all rows, of their keys, and of the rules by which commands are applied. An entry of the log raises it.
 * So all replicas switch at the same entry, whenever each of them was updated. The leader proposes this entry when the
 * programs of all members know the version. Older versions are still applied by their old rules.
 */
export const FIRST_VERSION = 1;
export const NEWEST_VERSION = 7;
/** From this version on, commands say which attempt of their call they are. */
export const ATTEMPTS_SINCE = 7;
