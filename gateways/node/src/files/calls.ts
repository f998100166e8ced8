import type { FileStatus } from '@rfs/client/dfs';
import type { Abortable, FileCalls, FileData, WriteFlag, WriteOptions } from '../api/index.js';
import { checkInteger, checkOptions, type Session, throwIfAborted } from '../session/index.js';
import { readHandle, writeHandle } from './handles.js';
import { openInput, readRest, readStream } from './reading.js';
import { writeStream } from './write-stream.js';
import { type Pieces, piecesOf, WRITE_OPTIONS, Writer } from './writer.js';

/** COPYFILE_EXCL and COPYFILE_FICLONE of `node:fs`. The second only asks for a clone where one is possible. */
const COPY_EXCLUSIVE = 1;
const COPY_CLONE = 2;

/** The implementation of FileCalls. */
export function fileCalls(session: Session): FileCalls {
  const { client } = session;

  async function readFile(path: string, given?: BufferEncoding | (Abortable & { encoding?: BufferEncoding | null })) {
    const options = checkOptions(given, ['encoding']);
    return session.run({ syscall: 'open', path }, options.signal, async () =>
      readRest(await openInput(session, session.resolve(path)), 0, options),
    );
  }

  /** Opens, writes and closes a file. It must be called inside of `session.run`. */
  function writeWhole(path: string, flag: WriteFlag, options: WriteOptions, pieces: Pieces): Promise<void> {
    return Writer.open(session, path, { ...options, flag }, async (writer) => {
      try {
        await writer.writeAll(pieces);
        await writer.close();
      } catch (error) {
        // The file keeps what was written. The first error is the cause of any further one.
        await Promise.allSettled([writer.close()]);
        throw error;
      }
    });
  }

  /** True when replacing `to` would delete the source. A file has further paths below /.reserved, and a snapshot keeps its blocks. */
  async function isSameFile(source: FileStatus, to: string): Promise<boolean> {
    if (source.path.includes('/.snapshot/')) return false;
    return (await client.getFileLinkInfo(to))?.fileId === source.fileId;
  }

  const writeFileWith =
    (defaultFlag: WriteFlag) => async (path: string, data: FileData, given: Parameters<FileCalls['writeFile']>[2]) => {
      const options = checkOptions(given, [...WRITE_OPTIONS, 'encoding', 'flag']);
      const pieces = piecesOf(data, options.encoding);
      await session.run({ syscall: 'open', path }, options.signal, () =>
        writeWhole(path, options.flag ?? defaultFlag, options, pieces),
      );
    };

  return {
    readFile: readFile as FileCalls['readFile'],
    writeFile: writeFileWith('w'),
    appendFile: writeFileWith('a'),

    createReadStream: (path, options) =>
      readStream(session, path, () => openInput(session, session.resolve(path)), options),

    createWriteStream(path, given) {
      const options = checkOptions(given, [...WRITE_OPTIONS, 'flags', 'encoding', 'highWaterMark']);
      const open = () => Writer.open(session, path, { ...options, flag: options.flags ?? 'w' }, (writer) => writer);
      return writeStream(session, session.run({ syscall: 'open', path }, options.signal, open), options);
    },

    async open(path, flags = 'r', given = {}) {
      const options = checkOptions(typeof given === 'number' ? { mode: given } : given, WRITE_OPTIONS);
      return session.run({ syscall: 'open', path }, options.signal, async () => {
        const absolute = session.resolve(path);
        if (flags === 'r') {
          const input = await openInput(session, absolute);
          return readHandle(session, path, input, await session.status(absolute));
        }
        return Writer.open(session, path, { ...options, flag: flags }, async (writer) => {
          try {
            return writeHandle(session, writer, await session.status(absolute));
          } catch (error) {
            writer.abort();
            throw error;
          }
        });
      });
    },

    async copyFile(src, dest, mode = 0, given = {}) {
      const { signal } = checkOptions(given);
      const flag = checkInteger('mode', mode, 0, COPY_EXCLUSIVE | COPY_CLONE) & COPY_EXCLUSIVE ? 'wx' : 'w';
      await session.run({ syscall: 'copyfile', path: src, dest }, signal, async () => {
        const [from, to] = [session.resolve(src), session.resolve(dest)];
        const input = await openInput(session, from);
        const status = await session.status(from);
        if (flag === 'w' && (await isSameFile(status, to))) return;
        throwIfAborted(signal);
        await writeWhole(dest, flag, { mode: status.mode, signal }, input.stream());
        if (status.mode & client.settings.umask) await client.setPermission(to, status.mode);
      });
    },

    truncate: (path, length = 0, options = {}) =>
      session.call('truncate', path, options, async (absolute) => {
        if (await client.truncate(absolute, checkInteger('length', length))) return;
        await session.untilFileClosed(absolute, options?.signal);
      }),
  };
}
