import { posix } from 'node:path';
import { isFailure } from '@rfs/base/failure';
import { isPathWithin } from '@rfs/base/text';
import { resolveTrashRoot, snapshottablePaths } from '@rfs/protocol/messages';
import { pathReply } from '../common-replies-and-modes.js';
import { jsonResponse, type MetadataOperation, type MetadataRequest } from '../operation.js';

const NO_DEFAULTS = { snapshotTrashRootEnabled: false, keyProviderUri: '' };

export const getTrashRoot: MetadataOperation = {
  kind: 'metadata',
  name: 'GETTRASHROOT',
  method: 'GET',
  summary: "The path of the user's trash for a file or directory.",
  parameters: [],
  reply: pathReply.schema,
  async run(request) {
    const { user, defaults, path } = request;
    const { snapshottable, hasZones } = await findDirectoriesWithOwnTrash(request);
    // The root of a zone can be moved like any directory, so its trash is that of its parent.
    const result = hasZones ? await request.call('getEZForPath', { src: posix.dirname(path) }) : undefined;
    if (isFailure(result)) return result;
    const snapshottableAncestor = snapshottable.find((each) => isPathWithin(path, each));
    return jsonResponse(
      pathReply,
      resolveTrashRoot(snapshottableAncestor, result?.zone?.path, user, `${defaults.homePrefix}/${user}`),
    );
  },
};

/**
 * Which directories have their own trash: the snapshottable ones if dfs.namenode.snapshot.trashroot.enabled is set, and
 * encryption zones, which need a key provider.
 */
export async function findDirectoriesWithOwnTrash({
  call,
}: MetadataRequest): Promise<{ snapshottable: string[]; hasZones: boolean }> {
  const defaultsResponse = await call('getServerDefaults', {});
  const { snapshotTrashRootEnabled, keyProviderUri } = isFailure(defaultsResponse)
    ? NO_DEFAULTS
    : defaultsResponse.serverDefaults;
  const listed = snapshotTrashRootEnabled ? await call('getSnapshottableDirListing', {}) : undefined;
  const snapshottable = listed === undefined || isFailure(listed) ? [] : snapshottablePaths(listed);
  return { snapshottable, hasZones: Boolean(keyProviderUri) };
}
