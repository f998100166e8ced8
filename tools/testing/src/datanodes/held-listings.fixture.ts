/** Preloaded into a datanode: no directory of finalized replicas can be listed while the file HOLD_FILE exists. */
import { existsSync, promises } from 'node:fs';
import { until } from '../cluster/process-cluster.js';

const { readdir } = promises;
promises.readdir = (async (...args: Parameters<typeof readdir>) => {
  if (String(args[0]).includes('/finalized'))
    await until('the listings are released', () => !existsSync(process.env.HOLD_FILE as string));
  return readdir(...args);
}) as typeof readdir;
