import type { Feature } from '@rfs/cli/contract';

/** Asynchronous replication of a directory to another cluster. */
export const mirror: Feature = {
  commands: {
    mirror: {
      summary: 'keep a copy of a directory in another cluster, verify it, promote it, or go back',
      load: async () => (await import('./command/index.js')).mirror,
    },
  },
  check: async (client, clock) => (await import('./doctor.js')).checkMirrors(client, clock),
};
