import type { Feature } from '@rfs/cli/contract';
import { tieringOptions } from './settings.js';

/** Tiering and lifecycle rules, the mover, compression and deduplication. */
export const tiering: Feature = {
  commands: {
    storagepolicies: {
      summary: 'show and set the storage types for files, and tiering rules',
      load: async () => (await import('./commands/storagepolicies.js')).storagepolicies,
    },
    lifecycle: {
      summary: 'show and set the rules that expire old files and abandoned uploads',
      load: async () => (await import('./commands/lifecycle.js')).lifecycle,
    },
    mover: {
      summary: 'move replicas to the storage types of their policies',
      load: async () => (await import('./commands/mover.js')).mover,
    },
    storage: {
      summary: 'compress and deduplicate the files below a path, and show what it saves',
      load: async () => (await import('./commands/storage.js')).storage,
    },
  },
  settings: tieringOptions,
  namenode: async () => (await import('./server/namenode.js')).namenode,
};
