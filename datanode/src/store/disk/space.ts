import { META_HEADER_BYTES } from './meta-header.js';

/** The unit in which nearly every file system allocates space for a file. */
export const PAGE_BYTES = 4096;
/** HDFS's default chunk size. With it, the space for the checksums can be computed without reading the meta file. */
const USUAL_BYTES_PER_CHECKSUM = 512;

/**
 * The disk space of a replica's data and checksums, in whole pages. HDFS gets this from `du` (FsVolumeImpl.getDfsUsed).
 * Small blocks use many times their length.
 */
export function replicaDiskUsage(lengthBytes: number): number {
  const checksums = META_HEADER_BYTES + Math.ceil(lengthBytes / USUAL_BYTES_PER_CHECKSUM) * 4;
  return roundUpToPages(lengthBytes) + roundUpToPages(checksums);
}

/** Rounds up to whole pages. */
export function roundUpToPages(bytes: number): number {
  return Math.ceil(bytes / PAGE_BYTES) * PAGE_BYTES;
}
