import { has } from './needs.js';
import type { PlantedBug } from './planted-bug.js';

const variant = { starts: 400 };

/** Bugs between a datanode's store and its disks. */
export const VOLUME_BUGS: readonly PlantedBug[] = [
  {
    name: 'two names of one disk are taken for two disks',
    checks: ['deletion', 'volumes'],
    variant,
    needs: [has('disk mounted twice')],
    bugHooks: {
      volumeFiles: () => (files) => ({
        ...files,
        lock: async () => ({ release: async () => undefined }),
        fileId: async (path) => path,
        readAll: async (path) => {
          const bytes = await files.readAll(path);
          if (bytes === null || !path.endsWith('/VERSION')) return bytes;
          return Buffer.from(bytes.toString().replace('storageID=', `$&${path}`));
        },
      }),
    },
  },
  {
    name: 'the length of a replica is remembered instead of read',
    checks: ['length'],
    variant,
    needs: [has('file cut short')],
    bugHooks: {
      volumeFiles: () => {
        const lengths = new Map<string | null, number>();
        return (files) => ({
          ...files,
          stats: async (paths) => {
            const found = await files.stats(paths);
            for (const [index, path] of paths.entries()) {
              const id = await files.fileId(path);
              if (id === null || !path.includes('/finalized/')) continue;
              lengths.set(id, Math.max(lengths.get(id) ?? 0, found[index]!.sizeBytes));
              found[index] = { ...found[index]!, sizeBytes: lengths.get(id)! };
            }
            return found;
          },
        });
      },
    },
  },
  {
    name: 'checksums with a second hard link are changed in place',
    checks: ['backup'],
    variant,
    needs: [has('backup with hard links')],
    bugHooks: {
      volumeFiles: () => (files) => ({
        ...files,
        linkCount: async (path) => (path.endsWith('.meta') ? 1 : files.linkCount(path)),
      }),
    },
  },
  {
    name: 'a bad sector counts as a failed disk',
    checks: ['volumes', 'refused disk'],
    variant,
    needs: [has('bad sector')],
    bugHooks: {
      volumeFiles: () => (files) => ({
        ...files,
        stats: (paths) => files.stats(paths).catch((error) => Promise.reject(Object.assign(error, { code: 'ENODEV' }))),
      }),
    },
  },
  {
    name: 'a replica is deleted instead of moved to the trash',
    checks: ['trash', 'deletion'],
    variant,
    needs: [],
    bugHooks: {
      volumeFiles: () => (files) => ({
        ...files,
        rename: async (from, to) =>
          void (await (to.includes('/rfs-trash/') ? files.remove(from) : files.rename(from, to))),
      }),
    },
  },
];
