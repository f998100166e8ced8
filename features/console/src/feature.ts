import type { Feature } from '@rfs/cli/contract';

/** The web console. */
export const webConsoleFeature: Feature = {
  namenode: async () => (await import('./server/namenode.js')).consoleNamenodeFeature,
};
