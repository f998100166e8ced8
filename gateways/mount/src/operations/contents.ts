import type { DfsClient } from '@rfs/client/dfs';
import { Cursor, type Inode, type OpenFile, statusOfWritten } from '../files/index.js';
import { ErrnoError, type FileSystem, type Opened } from '../fuse/index.js';
import { Access, type Context, Handles } from './context.js';
import { replacing } from './errors.js';
import { newFileOptions } from './names.js';

// The flags of open(2) on Linux.
const O_ACCMODE = 3;
const O_RDONLY = 0;
const O_WRONLY = 1;
const O_EXCL = 0o200;
const O_TRUNC = 0o1000;
const O_APPEND = 0o2000;

interface FileHandle {
  readonly file: OpenFile;
  /** Acts for the user who has opened the file. */
  readonly client: DfsClient;
  readonly cursor: Cursor;
  readonly writes: boolean;
}

/** The operations that open, read and write files. */
export function contentOperations(context: Context) {
  const { inodes, kernel } = context;
  const handles = new Handles<FileHandle>();

  /** Handles that write are direct, so that each write arrives at once, in order, and gets its own error. */
  function opened(file: OpenFile, client: DfsClient, writes: boolean): Opened {
    if (writes) file.writingHandles++;
    return {
      handle: handles.add({ file, client, cursor: new Cursor(context.options.clock), writes }),
      isDirect: writes,
    };
  }

  return {
    async open(request) {
      const { flags } = request;
      const truncates = (flags & O_TRUNC) !== 0;
      const writes = (flags & O_ACCMODE) !== O_RDONLY;
      const { inode, client } = writes || truncates ? context.writableTarget(request) : context.target(request);
      const before = context.attributesOf(inode);
      const file = context.acquire(inode);
      try {
        await Promise.all([
          (writes || truncates) && client.checkAccess(inode.address, Access.WRITE),
          truncates && context.checkName(inode, client),
          file.refresh(client),
          (flags & O_ACCMODE) !== O_WRONLY && file.openForReading(client),
        ]);
        if (truncates) await empty(file, client);
      } catch (error) {
        context.release(file);
        throw error;
      }
      // Whoever opens a file sees all that was flushed before, whatever the kernel has cached.
      const { lengthBytes, modifiedMs } = context.attributesOf(inode);
      const isChanged = lengthBytes !== before.lengthBytes || modifiedMs !== before.modifiedMs;
      if (isChanged || file.isGrowing) kernel.invalidateAttributes(inode.id);
      return opened(file, client, writes);
    },

    async create(request) {
      const { inode: parent, client } = context.writableTarget(request);
      const { name, flags } = request;
      const creating = client.create(parent.addressOf(name), newFileOptions(request));
      // If somebody else was faster, the kernel looks the name up again and opens that file.
      const stream = await ((flags & O_EXCL) === 0 ? creating.catch(replacing('EEXIST', 'ESTALE')) : creating);
      const writes = (flags & O_ACCMODE) !== O_RDONLY;
      if (!writes) await stream.close();
      inodes.changed(parent);
      const entry = context.enter(parent, name, await statusOfWritten(client, stream));
      const file = context.acquire(inodes.get(entry.nodeId), writes ? stream : undefined);
      return { ...entry, ...opened(file, client, writes) };
    },

    async read({ handle, offset, sizeBytes }) {
      const { file, client, cursor } = handles.get(handle);
      return cursor.read(await file.input(client), offset, sizeBytes);
    },

    write({ handle, offset, flags, bytes }) {
      const { file, client } = handles.get(handle);
      // For O_APPEND, the kernel sends the length that it has cached. Another machine may have appended since.
      return file.write(client, (flags & O_APPEND) === 0 ? offset : undefined, bytes);
    },

    fsync({ handle }) {
      const { file, client } = handles.get(handle);
      return file.sync(client);
    },

    async flush({ handle }) {
      const { file, writes } = handles.get(handle);
      if (!writes) return;
      await file.complete();
      // Completing a file sets its modification time.
      kernel.invalidateAttributes(file.inode.id);
    },

    async release({ handle }) {
      const { file, cursor, writes } = handles.remove(handle);
      try {
        await Promise.all([cursor.close(), writes && --file.writingHandles === 0 && file.endWriting()]);
      } finally {
        if (writes) inodes.changed(file.inode);
        context.release(file);
      }
    },
  } satisfies Partial<FileSystem>;
}

/** O_TRUNC. */
async function empty(file: OpenFile, client: DfsClient): Promise<void> {
  const { inode } = file;
  if (file.lengthBytes === 0 || !shouldReplace(inode, client)) return file.resize(client, 0);
  const options = { overwrite: true, mustExist: true, mode: inode.status.mode };
  await (await client.create(inode.address, options)).close();
  // The kernel finds the new file under the name, and opens it.
  throw new ErrnoError('ESTALE');
}

/**
 * An erasure-coded file cannot be truncated, and an encrypted one would use its key stream again for other data. So a new
 * file takes its place, if that gives the same people access.
 */
function shouldReplace({ status, place }: Inode, client: DfsClient): boolean {
  const keepsAccess = status.owner === client.user && status.group === place?.parent.status.group && !status.hasAcl;
  return (status.isErasureCoded || status.isEncrypted) && keepsAccess;
}
