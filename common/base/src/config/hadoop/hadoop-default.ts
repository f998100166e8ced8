import { currentKey } from '../deprecated.js';
import { HDFS_DEFAULTS } from './generated/defaults.js';

/**
 * The value of a key in HDFS's own default files, with its `${...}` not replaced; undefined when no file has the key.
 */
export function hadoopDefault(key: string): string | undefined {
  const current = currentKey(key);
  return Object.hasOwn(HDFS_DEFAULTS, current) ? HDFS_DEFAULTS[current] : undefined;
}
