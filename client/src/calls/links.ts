import { posix } from 'node:path';
import type { DfsClient, FileStatus } from '@rfs/client/dfs';
import type { LinkCalls, NameOptions } from '../api/index.js';
import {
  catchErrorCode,
  checkNameOptions,
  checkOptions,
  checkPath,
  ErrnoRefusal,
  fetchFileStatus,
  fileNotFoundError,
  type Session,
} from '../session/index.js';

/** FsConstants.MAX_PATH_LINKS */
const MAX_LINKS = 32;

/** The implementation of LinkCalls. */
export function linkCalls(session: Session): LinkCalls {
  const returningName =
    (syscall: string, find: (path: string, client: DfsClient) => Promise<string>) =>
    async (path: string, options?: NameOptions) => {
      const { signal, encode } = checkNameOptions(options);
      return encode(await session.call(syscall, path, { signal }, find));
    };

  return {
    realpath: returningName(
      'realpath',
      async (path, client) => (await followLinks(session, client, path)).path,
    ) as LinkCalls['realpath'],

    readlink: returningName('readlink', async (path, client) => {
      const { linkTarget } = await fetchFileStatus(client, path);
      if (linkTarget === undefined) throw new ErrnoRefusal('EINVAL', 'not a symbolic link');
      return linkTarget;
    }) as LinkCalls['readlink'],

    async symlink(target, path, _type, options) {
      checkPath('target', target);
      await session.run({ syscall: 'symlink', path: target, dest: path }, checkOptions(options).signal, (client) =>
        client.createSymlink(target, session.resolve(path)),
      );
    },

    link: (path, dest) =>
      session.run({ syscall: 'link', path, dest }, undefined, () =>
        Promise.reject(new ErrnoRefusal('EPERM', 'HDFS has no hard links')),
      ),
  };
}

/** The status of the entry to which an absolute path leads. Its `path` has no symbolic links. */
export async function followLinks(session: Session, client: DfsClient, path: string): Promise<FileStatus> {
  for (let at = path, links = 0; links <= MAX_LINKS; links++) {
    const status = await client.getFileInfo(at).catch(catchErrorCode('ELOOP', () => null));
    if (status === undefined) throw fileNotFoundError();
    if (status !== null) return status;
    at = await replaceFirstLink(session, client, at);
  }
  throw new ErrnoRefusal('ELOOP', 'too many symbolic links');
}

async function replaceFirstLink(session: Session, client: DfsClient, path: string): Promise<string> {
  const names = path.split('/');
  for (let count = 2; count <= names.length; count++) {
    const link = names.slice(0, count).join('/');
    const { linkTarget } = await fetchFileStatus(client, link);
    if (linkTarget === undefined) continue;
    return posix.resolve(session.resolve(linkTarget, posix.dirname(link)), names.slice(count).join('/'));
  }
  return path;
}
