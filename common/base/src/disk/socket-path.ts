import type { Stats } from 'node:fs';
import { realpath, stat } from 'node:fs/promises';
import { dirname, isAbsolute } from 'node:path';

/** The length of `sun_path` without its final zero. Node.js would silently truncate a longer path. */
const MAX_PATH_BYTES = 107;
const STICKY = 0o1000;
const GROUP_WRITE = 0o020;
const OTHERS_WRITE = 0o002;

/**
 * Why a server must not listen on a UNIX domain socket at `path`, with advice; undefined when it may. Clients trust
 * whoever listens there, so only root and the server's user may be able to change a directory on the way to it
 * (Hadoop's SocketPathSecurity). Unlike in Hadoop, a sticky directory such as /tmp may be above the socket's own.
 * @param userId of the server; undefined when unknown, and then any user may own a directory
 */
export async function socketPathProblem(path: string, userId: number | undefined): Promise<string | undefined> {
  if (!isAbsolute(path)) return 'it is not an absolute path. Use one such as /var/lib/rfs/dn_socket';
  if (Buffer.byteLength(path) > MAX_PATH_BYTES) return `it is longer than ${MAX_PATH_BYTES} bytes. Use a shorter path`;
  try {
    for (const own of [dirname(path), await realpath(dirname(path))]) {
      for (let directory = own; ; directory = dirname(directory)) {
        const problem = directoryProblem(directory, await stat(directory), userId, directory !== own);
        if (problem !== undefined) return problem;
        if (directory === '/') break;
      }
    }
  } catch (error) {
    return `${(error as Error).message}. Create ${dirname(path)} for the user of the datanode, with mode 755`;
  }
  return undefined;
}

function directoryProblem(
  directory: string,
  { mode, uid, gid }: Stats,
  userId: number | undefined,
  mayBeSticky: boolean,
): string | undefined {
  if (userId !== undefined && uid !== 0 && uid !== userId) {
    return `${directory} is owned by user ${uid}, who could replace the socket. Change its owner to root or to user ${userId}`;
  }
  if (mayBeSticky && (mode & STICKY) !== 0) return undefined;
  if ((mode & OTHERS_WRITE) === 0 && ((mode & GROUP_WRITE) === 0 || gid === 0)) return undefined;
  return `other users may write to ${directory}, and so replace the socket. Use a directory with mode 755`;
}
