import type { Feature } from '@rfs/cli/contract';

/** The web console. */
export const webConsole: Feature = {
  namenode: async () => (await import('./server/namenode.js')).namenode,
};
