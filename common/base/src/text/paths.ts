/**
 * True if `path` is `directory` or below it (DFSUtil.isParentEntry). It compares text, so both must be normalized, apart
 * from a slash at the end of `directory`.
 */
export function isPathWithin(path: string, directory: string): boolean {
  return `${path}/`.startsWith(directory.endsWith('/') ? directory : `${directory}/`);
}
