import type { VolumeBugHooks } from './volume-simulation.js';

/** Bugs that a run with this many starts must find, with any seed. */
export const STARTS_TO_FIND_VOLUME_BUG = 400;

/** Each bug, and the checks that may find it. They are planted between the store and its disks. */
export const VOLUME_BUGS: readonly { name: string; checks: readonly string[]; bugHooks: VolumeBugHooks }[] = [
  {
    name: 'two names of one disk are taken for two disks',
    checks: ['deletion', 'volumes'],
    bugHooks: () => (files) => ({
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
  {
    name: 'the length of a replica is remembered instead of read',
    checks: ['length'],
    bugHooks: () => {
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
  {
    name: 'checksums with a second hard link are changed in place',
    checks: ['backup'],
    bugHooks: () => (files) => ({
      ...files,
      linkCount: async (path) => (path.endsWith('.meta') ? 1 : files.linkCount(path)),
    }),
  },
  {
    name: 'a bad sector counts as a failed disk',
    checks: ['volumes', 'refused disk'],
    bugHooks: () => (files) => ({
      ...files,
      stats: (paths) => files.stats(paths).catch((error) => Promise.reject(Object.assign(error, { code: 'ENODEV' }))),
    }),
  },
  {
    name: 'a replica is deleted instead of moved to the trash',
    checks: ['trash', 'deletion'],
    bugHooks: () => (files) => ({
      ...files,
      rename: async (from, to) =>
        void (await (to.includes('/rfs-trash/') ? files.remove(from) : files.rename(from, to))),
    }),
  },
];
