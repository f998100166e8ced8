import { pushAll } from '@rfs/base/collections';
import { isFailure } from '@rfs/base/failure';
import { type HdfsFileStatusProto, trashDirectoryOf } from '@rfs/protocol/messages';
import { parameters } from '../../parameters/index.js';
import { type TrashRootJson, trashRootJson, trashRootsReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation, type MetadataRequest } from '../operation.js';
import { findDirectoriesWithOwnTrash } from './get-trash-root.js';
import { fetchListingPage } from './list-status.js';

const TRASH = '.Trash';

/** When Apache gets a refusal during this operation, it logs it and returns what it has found so far. */
export const getTrashRoots: MetadataOperation = {
  kind: 'metadata',
  name: 'GETTRASHROOTS',
  method: 'GET',
  summary: 'The existing trash directories, of this user or of all users.',
  parameters: [parameters.allUsers],
  reply: trashRootsReply.schema,
  async run(request) {
    const { homePrefix } = request.defaults;
    const allUsers = request.query.get(parameters.allUsers);
    const roots = allUsers
      ? await listHomeTrashRoots(request, homePrefix)
      : await findTrashRoot(request, `${homePrefix}/${request.user}/${TRASH}`);
    const { snapshottable, hasZones } = await findDirectoriesWithOwnTrash(request);
    const directories = new Set([...(hasZones ? await zonePaths(request) : []), ...snapshottable]);
    for (const trash of [...directories].map(trashDirectoryOf)) {
      if (!allUsers) pushAll(roots, await findTrashRoot(request, `${trash}/${request.user}`));
      else for await (const { path, status } of entriesOf(request, trash)) roots.push(trashRootJson(path, status));
    }
    return jsonResponse(trashRootsReply, roots.length === 0 ? null : roots);
  },
};

/** Only superusers may list the encryption zones. */
async function zonePaths({ call }: MetadataRequest): Promise<string[]> {
  const paths: string[] = [];
  for (let id = 0; ;) {
    const page = await call('listEncryptionZones', { id });
    if (isFailure(page)) return paths;
    for (const { path } of page.zones) paths.push(path);
    if (!page.hasMore) return paths;
    id = page.zones.at(-1)!.id;
  }
}

async function findTrashRoot({ call }: MetadataRequest, path: string): Promise<TrashRootJson[]> {
  const result = await call('getFileInfo', { src: path });
  return isFailure(result) || result.fs === undefined ? [] : [trashRootJson(path, result.fs)];
}

/** Like Apache, returns the status of each home directory, with the path of the trash in it. */
async function listHomeTrashRoots(request: MetadataRequest, homes: string): Promise<TrashRootJson[]> {
  const roots: TrashRootJson[] = [];
  for await (const home of entriesOf(request, homes)) {
    const path = `${home.path}/${TRASH}`;
    const result = await request.call('getFileInfo', { src: path });
    if (isFailure(result)) return roots;
    if (result.fs !== undefined) roots.push(trashRootJson(path, home.status));
  }
  return roots;
}

/** The entries of a directory. The listing stops at the first error. */
async function* entriesOf(
  request: MetadataRequest,
  directory: string,
): AsyncGenerator<{ readonly path: string; readonly status: HdfsFileStatusProto }> {
  let startAfter: Uint8Array = new Uint8Array(0);
  for (let remaining = 1; remaining > 0;) {
    const page = await fetchListingPage({ ...request, path: directory }, startAfter);
    if (isFailure(page)) return;
    for (const status of page.partialListing) {
      startAfter = new Uint8Array(status.path);
      yield { path: `${directory}/${Buffer.from(startAfter).toString()}`, status };
    }
    remaining = page.partialListing.length === 0 ? 0 : page.remainingEntries;
  }
}
