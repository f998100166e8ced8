import type { Feature } from '@rfs/cli/contract';

/** Asynchronous replication of a directory to another cluster. */
export const mirrorFeature: Feature = {
  commands: {
    mirror: {
      group: 'admin',
      stability: 'beta',
      summary: 'replicate a directory to another cluster: verify, promote, fail back',
      load: async () => (await import('./command/index.js')).mirrorCommand,
    },
  },
  check: async (client, clock) => (await import('./doctor.js')).mirrorDoctorFindings(client, clock),
};
