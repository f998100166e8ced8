import { AccessBits, type Inode, OpenDirectoryListing } from '../files/index.js';
import type { DirectoryEntry, FuseFileSystem } from '../fuse/index.js';
import { FILE_TYPE_MODE_BITS, HandleTable, type MountContext } from './context.js';

/** The operations that list directories. The kernel does not cache listings, so each one is fetched anew. */
export function directoryOperations(context: MountContext) {
  const { inodes, recentNames } = context;
  const { clock, cacheMs } = context.options;
  const handles = new HandleTable<{ readonly listing: OpenDirectoryListing; readonly openedMs: number }>();

  return {
    async opendir(request) {
      const { inode, client } = context.target(request);
      // `.snapshot` is no inode, so only its listing is checked.
      if (!inode.isInSnapshot) await client.checkAccess(inode.address, AccessBits.READ);
      const listing = new OpenDirectoryListing(inode, client, inodes, clock);
      return { handle: handles.add({ listing, openedMs: clock.monotonicMs() }), isDirect: false };
    },

    async readdirplus(request) {
      const { nodeId, handle, offset, sizeBytes } = request;
      const directory = inodes.get(nodeId);
      const { listing, openedMs } = handles.get(handle);
      const entries = await listing.read(offset, sizeBytes);
      // A program may read a directory slowly. Attributes that are known to be stale are not sent to the kernel.
      const isRecent = clock.monotonicMs() - openedMs < cacheMs;
      const isUnchanged = (inode: Inode | undefined) =>
        inode === undefined || (inode.changedAt <= listing.version && context.openFileOf(inode) === undefined);
      const asked = { version: listing.version, askedMs: openedMs };
      recentNames.listing(request);
      return entries.map(({ name, status }, at): DirectoryEntry => {
        const isCurrent = isRecent && isUnchanged(directory) && isUnchanged(inodes.known(status));
        const entry = isCurrent && name !== '.' && name !== '..' ? context.enter(directory, name, status) : undefined;
        if (entry !== undefined) recentNames.remember(request, inodes.get(entry.nodeId), asked);
        // Programs skip entries with the number 0, and `.snapshot` has no number.
        const inodeNumber = entry?.attributes.inodeNumber ?? Math.max(1, status.fileId);
        return { name, inodeNumber, mode: FILE_TYPE_MODE_BITS[status.kind], nextOffset: offset + at + 1, entry };
      });
    },

    async releasedir({ handle }) {
      handles.remove(handle);
    },
  } satisfies Partial<FuseFileSystem>;
}
