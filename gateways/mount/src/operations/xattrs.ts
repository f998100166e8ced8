import { orThrow } from '@rfs/base/failure';
import { formatXAttrName, parseXAttrName } from '@rfs/protocol/attributes';
import type { XAttrProto } from '@rfs/protocol/messages';
import { ErrnoError, type FuseFileSystem } from '../fuse/index.js';
import type { MountContext } from './context.js';

/**
 * The xattr namespaces that are passed to HDFS. The others differ in meaning between Linux and HDFS, so the queries of
 * `ls -l` for them cost no namenode call.
 */
const SHARED_NAMESPACES = /^(user|trusted)\./;

/** An attribute of the mount point that is not stored or listed: the number of failed uploads since the start. */
const FAILED_UPLOADS = 'user.rfs.failed-uploads';

function xattrOf(name: string, value?: Uint8Array): XAttrProto {
  if (!SHARED_NAMESPACES.test(name)) throw new ErrnoError('ENOTSUP');
  return orThrow(parseXAttrName(name, value));
}

/** The operations on extended attributes. */
export function xattrOperations(context: MountContext) {
  return {
    async getxattr(request) {
      const { inode, client } = context.target(request);
      if (inode === context.inodes.root && request.name === FAILED_UPLOADS)
        return Buffer.from(`${context.options.spool.failedUploads}`);
      const [found] = await client.attributes.xattrs(inode.address, [xattrOf(request.name)]);
      return found?.value ?? new Uint8Array(0);
    },

    async listxattr(request) {
      const { inode, client } = context.target(request);
      const hasNone = inode.status.kind === 'link' || inode.address.endsWith('/.snapshot');
      const names = hasNone ? [] : (await client.attributes.xattrs(inode.address)).map(formatXAttrName);
      return Buffer.from(names.map((name) => (SHARED_NAMESPACES.test(name) ? `${name}\0` : '')).join(''));
    },

    async setxattr(request) {
      const { inode, client } = context.writableTarget(request);
      // XATTR_CREATE and XATTR_REPLACE have the same numbers in HDFS. Without a flag, both are allowed.
      await client.attributes.setXAttr(inode.address, xattrOf(request.name, request.value), request.flags || undefined);
    },

    async removexattr(request) {
      const { inode, client } = context.writableTarget(request);
      await client.attributes.removeXAttr(inode.address, xattrOf(request.name));
    },
  } satisfies Partial<FuseFileSystem>;
}
