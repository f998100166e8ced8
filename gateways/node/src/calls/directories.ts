import { posix } from 'node:path';
import { systemRandom } from '@rfs/base/system';
import type { DirectoryCalls, ListOptions } from '../api/index.js';
import {
  checkInteger,
  checkOptions,
  codeOf,
  invalidArgument,
  missing,
  Refusal,
  type Session,
} from '../session/index.js';
import { iterablePromise } from './iterable-promise.js';
import { entriesOf, HdfsDirent, openDirectory } from './listing.js';

/** So many that `mkdtemp` need not ask whether the name is free. */
const RANDOM_NAME_BYTES = 8;

/** The implementation of DirectoryCalls. */
export function directoryCalls(session: Session): DirectoryCalls {
  const { client } = session;

  async function mkdirs(path: string, mode: number, recursive: boolean): Promise<void> {
    const permissions = checkInteger('mode', mode) & 0o1777;
    await client.mkdirs(path, permissions & ~client.settings.umask, recursive, permissions);
  }

  async function remove(path: string, what: 'file' | 'empty directory' | 'anything'): Promise<void> {
    if (what !== 'anything') {
      const isDirectory = (await session.status(path)).kind === 'directory';
      if (isDirectory && what === 'file') throw new Refusal('EISDIR', 'illegal operation on a directory');
      if (!isDirectory && what !== 'file') throw new Refusal('ENOTDIR', 'not a directory');
    }
    if (path === '/') throw new Refusal('EBUSY', 'the root cannot be deleted');
    if (!(await client.delete(path, what === 'anything'))) throw missing();
  }

  /** HDFS refuses a rename between a file and a directory with a plain IOException. */
  async function explainRename(error: unknown, from: string, to: string): Promise<unknown> {
    if (codeOf(error) !== 'EIO') return error;
    const [source, target] = await Promise.all([client.getFileLinkInfo(from), client.getFileLinkInfo(to)]);
    if (source === undefined || target === undefined) return error;
    if ((source.kind === 'directory') === (target.kind === 'directory')) return error;
    return new Refusal(target.kind === 'directory' ? 'EISDIR' : 'ENOTDIR', (error as Error).message, error);
  }

  async function readdir(path: string, options?: ListOptions & { withFileTypes?: boolean }) {
    const { recursive, withFileTypes, signal } = checkOptions(options, ['recursive', 'withFileTypes']);
    return session.call('scandir', path, { signal }, async (absolute) => {
      const entries = [];
      for await (const status of entriesOf(client, absolute, recursive)) {
        signal?.throwIfAborted();
        entries.push(withFileTypes ? new HdfsDirent(status) : posix.relative(absolute, status.path));
      }
      return entries;
    });
  }

  return {
    async mkdir(path, options) {
      const { recursive = false, mode = 0o777, signal } = checkOptions(options, ['recursive', 'mode']);
      await session.call('mkdir', path, { signal }, async (absolute) => {
        // For HDFS an existing directory is no error.
        if (!recursive && (await client.getFileLinkInfo(absolute))) throw new Refusal('EEXIST', 'file already exists');
        await mkdirs(absolute, mode, recursive);
      });
    },

    async mkdtemp(prefix, options) {
      if (typeof prefix !== 'string') throw invalidArgument('prefix', prefix, 'a string');
      const path = prefix + Buffer.from(systemRandom().bytes(RANDOM_NAME_BYTES)).toString('hex');
      await session.call('mkdtemp', path, options, (absolute) => mkdirs(absolute, 0o700, false));
      return path;
    },

    readdir: readdir as DirectoryCalls['readdir'],
    opendir: (path, options) => iterablePromise(openDirectory(session, path, options)),

    rename: async (path, dest, options) =>
      session.run({ syscall: 'rename', path, dest }, checkOptions(options).signal, async () => {
        const [from, to] = [session.resolve(path), session.resolve(dest)];
        if (from === to) return void (await session.status(from));
        if (to.startsWith(`${from}/`)) throw new Refusal('EINVAL', 'a directory cannot be moved into itself');
        await client.rename2(from, to, { overwrite: true }).catch(async (error) => {
          throw await explainRename(error, from, to);
        });
      }),

    async rm(path, options) {
      const { recursive, force, signal } = checkOptions(options, ['recursive', 'force']);
      await session.run({ syscall: 'rm', path }, signal, async () => {
        try {
          await remove(session.resolve(path), recursive ? 'anything' : 'file');
        } catch (error) {
          if (!force || codeOf(error) !== 'ENOENT') throw error;
        }
      });
    },

    rmdir: (path, options) => session.call('rmdir', path, options, (absolute) => remove(absolute, 'empty directory')),
    unlink: (path, options) => session.call('unlink', path, options, (absolute) => remove(absolute, 'file')),
  };
}
