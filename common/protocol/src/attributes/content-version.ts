/**
 * An opaque version that changes with a file's content. Each modification changes the length, the last block or the
 * generation stamp. The modification time is not suitable, because users can set it.
 */
export function contentVersionOf(
  inodeId: number,
  lengthBytes: number,
  last: { readonly id: number; readonly stamp: number } | undefined,
): string {
  return last === undefined ? `${inodeId}` : `${inodeId}.${lengthBytes}.${last.id}.${last.stamp}`;
}

/** Parses a version made by `contentVersionOf`. For any other text, the numbers are NaN or meaningless. */
export function parseContentVersion(version: string) {
  const [inodeId, lengthBytes = 0, lastBlockId] = version.split('.', 3).map(Number);
  return { inodeId, lengthBytes, lastBlockId };
}
