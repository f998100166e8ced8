import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { listEffectiveSettings, namenodeOptions as options } from '@rfs/base/config';
import { readTextIfExists, replaceFile } from '@rfs/base/disk';
import {
  findHealthProblems,
  findOpenFiles,
  findQuotas,
  readPathAccessRights,
  readSpaceUsage,
} from '@rfs/namenode/admin';
import type { NamenodeFeature } from '@rfs/namenode/node';
import { NODE_METADATA_FILES } from '@rfs/namenode/storage';
import { spawnBalancer } from './balancer-process.js';
import { createConsoleEndpoints } from './console.js';
import type { MonitoringArchiveFile } from './monitoring/archive.js';
import { StaticAssets } from './static-assets.js';

// These paths are also right in the bundle, which is at the same depth as this file.
const PROGRAM = fileURLToPath(new URL('../../../../tools/rfs/bin/rfs.js', import.meta.url));
const PAGES = fileURLToPath(new URL('../../../../features/console/dist/web', import.meta.url));

/** Several times what a namenode writes. A longer monitoring.json is damaged, and would only fill the memory. */
const MAX_MONITORING_BYTES = 16 * 1024 ** 2;

export const consoleNamenodeFeature: NamenodeFeature = {
  name: 'console',
  routeAccess: {
    anybody: '/*',
    status: '/api/v1/updates /api/v1/history /api/v1/events /api/v1/timeline /api/v1/monitoring /api/v1/node/history',
    user: `/api/v1/support-bundle /api/v1/problems /api/v1/quotas /api/v1/space /api/v1/balance /api/v1/rights /api/v1/open-files
      /api/v1/zone /api/v1/s3-keys /api/v1/s3-keys/revoke /api/v1/deleted /api/v1/undelete`,
    instrumentation: '/api/v1/settings /api/v1/node',
  },
  async start({ config, env, api, service, rpcAddress, machine, blocks, scheduler, scans, state }) {
    const { clock } = env;
    const staleIntervalMs = config.get(options.staleIntervalMs);
    return createConsoleEndpoints(api, {
      clock,
      service,
      logger: env.log,
      misses: machine.misses,
      pages: await StaticAssets.load(PAGES),
      monitoringFile: monitoringFileIn(state.directories),
      settings: () => listEffectiveSettings(config, { ...options, ...env.featureSettings }),
      runBalancer: (threshold, listener) => spawnBalancer(PROGRAM, config, rpcAddress, threshold, listener),
      findProblems: (caller, query, done) =>
        findHealthProblems({ machine, blocks, scheduler, clock }, caller, staleIntervalMs, query, done),
      readRights: (caller, path, done) => readPathAccessRights({ machine, scans }, caller, path, done),
      findOpenFiles: (caller, path, done) => findOpenFiles({ machine, scans }, caller, path, done),
      findQuotas: (caller, path, done) => findQuotas({ machine, scans }, caller, path, done),
      readUsage: (caller, query, done) => readSpaceUsage({ machine, scans }, caller, query, done),
    });
  },
};

function monitoringFileIn(directories: () => readonly string[]): MonitoringArchiveFile {
  const paths = () => directories().map((directory) => join(directory, NODE_METADATA_FILES.monitoring));
  return {
    read: () => readTextIfExists(paths()[0] as string, MAX_MONITORING_BYTES),
    // `copyFiles` would block the event loop, and this file is large and changes often.
    write: async (text) => {
      for (const path of paths()) await replaceFile(path, text);
    },
  };
}
