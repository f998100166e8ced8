import type { Feature } from '@rfs/cli/contract';

/** PostgreSQL and TiKV as stores of the namespace. */
export const remoteStoreFeature: Feature = {
  storeDriver: {
    thread: new URL('./engine-thread.js', import.meta.url).href,
    open: async (settings, log) => (await import('./engines/open-engine.js')).openEngine(settings, log),
  },
  namenodeFlags: {
    'migrate-store': {
      takesValue: true,
      help: 'instead of starting, copy the namespace to the store with this URL, or with "local" to the name directory',
      instead: async (invocation) => (await import('./command.js')).migrateStoreCommand(invocation),
    },
  },
};
