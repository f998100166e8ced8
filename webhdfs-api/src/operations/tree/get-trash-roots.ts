import { pushAll } from '@rfs/base/collections';
import { isFailure } from '@rfs/base/failure';
import { type HdfsFileStatusProto, trashWithin } from '@rfs/protocol/messages';
import { parameters } from '../../parameters/index.js';
import { type TrashRootJson, trashRootJson, trashRootsReply } from '../../replies/index.js';
import { json, type MetadataOperation, type Question } from '../operation.js';
import { ownTrashes } from './get-trash-root.js';
import { listPage } from './list-status.js';

const TRASH = '.Trash';

/** When Apache gets a refusal during this operation, it logs it and returns what it has found so far. */
export const getTrashRoots: MetadataOperation = {
  kind: 'metadata',
  name: 'GETTRASHROOTS',
  method: 'GET',
  summary: 'The existing trash directories, of this user or of all users.',
  parameters: [parameters.allUsers],
  reply: trashRootsReply.schema,
  async run(question) {
    const { homePrefix } = question.defaults;
    const everybody = question.query.get(parameters.allUsers);
    const roots = everybody
      ? await trashOfAll(question, homePrefix)
      : await trashAt(question, `${homePrefix}/${question.user}/${TRASH}`);
    const { snapshottable, hasZones } = await ownTrashes(question);
    const directories = new Set([...(hasZones ? await zonePaths(question) : []), ...snapshottable]);
    for (const trash of [...directories].map(trashWithin)) {
      if (!everybody) pushAll(roots, await trashAt(question, `${trash}/${question.user}`));
      else for await (const { path, status } of entriesOf(question, trash)) roots.push(trashRootJson(path, status));
    }
    return json(trashRootsReply, roots.length === 0 ? null : roots);
  },
};

/** Only superusers may list the encryption zones. */
async function zonePaths({ ask }: Question): Promise<string[]> {
  const paths: string[] = [];
  for (let id = 0; ; ) {
    const page = await ask('listEncryptionZones', { id });
    if (isFailure(page)) return paths;
    for (const { path } of page.zones) paths.push(path);
    if (!page.hasMore) return paths;
    id = page.zones.at(-1)!.id;
  }
}

async function trashAt({ ask }: Question, path: string): Promise<TrashRootJson[]> {
  const found = await ask('getFileInfo', { src: path });
  return isFailure(found) || found.fs === undefined ? [] : [trashRootJson(path, found.fs)];
}

/** Like Apache, returns the status of each home directory, with the path of the trash in it. */
async function trashOfAll(question: Question, homes: string): Promise<TrashRootJson[]> {
  const roots: TrashRootJson[] = [];
  for await (const home of entriesOf(question, homes)) {
    const path = `${home.path}/${TRASH}`;
    const found = await question.ask('getFileInfo', { src: path });
    if (isFailure(found)) return roots;
    if (found.fs !== undefined) roots.push(trashRootJson(path, home.status));
  }
  return roots;
}

/** The entries of a directory. The listing stops at the first error. */
async function* entriesOf(
  question: Question,
  directory: string,
): AsyncGenerator<{ readonly path: string; readonly status: HdfsFileStatusProto }> {
  let startAfter: Uint8Array = new Uint8Array(0);
  for (let remaining = 1; remaining > 0; ) {
    const page = await listPage({ ...question, path: directory }, startAfter);
    if (isFailure(page)) return;
    for (const status of page.partialListing) {
      startAfter = new Uint8Array(status.path);
      yield { path: `${directory}/${Buffer.from(startAfter).toString()}`, status };
    }
    remaining = page.partialListing.length === 0 ? 0 : page.remainingEntries;
  }
}
