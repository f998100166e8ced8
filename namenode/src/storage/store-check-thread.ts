// The thread in which `withVerifiedCopy` reads a whole copy, so that the namenode's calls do not wait for that.

import { nodeDisk } from '@rfs/base/disk';
import { systemClock } from '@rfs/base/system';
import { serveParent } from '@rfs/base/threads';
import { findClosedStoreDamage } from './store-check.js';
import type { StoreCheckMethods } from './verified-copy.js';

serveParent({
  findDamage: async (directory) =>
    (await findClosedStoreDamage({ disk: nodeDisk, clock: systemClock }, directory))?.finding,
} satisfies StoreCheckMethods);
