import type { ConfigRule } from '../config.js';
import { commonOptions } from './common.js';

/**
 * DFSOutputStream refuses any other block size. As in HDFS, daemons do not apply this rule, because clients choose
 * their own block size.
 */
export const blockSizeAlignmentRule: ConfigRule = {
  options: [commonOptions.blockSizeBytes, commonOptions.bytesPerChecksum],
  check: (config) =>
    config.get(commonOptions.blockSizeBytes) % config.get(commonOptions.bytesPerChecksum) === 0
      ? undefined
      : 'the block size must be a multiple of the bytes per checksum',
};

/**
 * If a directory were named twice, the process would find it locked by itself, or store two replicas of a block as one.
 */
export function distinctDirectoriesRule(directories: readonly { readonly path: string }[]): string | undefined {
  const seen = new Set<string>();
  for (const { path } of directories) {
    if (seen.has(path)) return `each directory must be listed only once, but ${path} is listed twice`;
    seen.add(path);
  }
  return directories.length === 0 ? 'at least one directory is required' : undefined;
}
