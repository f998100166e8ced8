/**
 * A text that is different for other content. Each change of a file gives it another length, last block or generation stamp.
 * The modification time would not do, because users can set it.
 */
export function contentVersionOf(
  inodeId: number,
  lengthBytes: number,
  last: { readonly id: number; readonly stamp: number } | undefined,
): string {
  return last === undefined ? `${inodeId}` : `${inodeId}.${lengthBytes}.${last.id}.${last.stamp}`;
}

/** The arguments from which `contentVersionOf` has made a version. The numbers of any other text are NaN or meaningless. */
export function parseContentVersion(version: string) {
  const [inodeId, lengthBytes = 0, lastBlockId] = version.split('.', 3).map(Number);
  return { inodeId, lengthBytes, lastBlockId };
}
