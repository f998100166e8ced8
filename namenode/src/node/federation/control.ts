import { type Config, namenodeOptions as options } from '@rfs/base/config';
import type { Logger } from '@rfs/base/log';
import { eventLoopBusyMs } from '@rfs/base/metrics';
import type { ControlDeps } from '../../federation/index.js';
import type { RaftMember } from '../group.js';

/** What a real namenode gives to the controller and to its load reports. */
export function controlOf(
  config: Config,
  { replicator, membershipManager }: RaftMember,
  logger: Pick<Logger, 'warn'>,
): ControlDeps {
  const acts = config.get(options.controllerActs);
  if (acts === 'always') {
    logger.warn('automatic splitting is experimental: the load of any user can move or spread a directory', {
      setting: options.controllerActs.key,
    });
  }
  return {
    settings: {
      acts,
      maxCalls: config.get(options.controllerMaxCalls),
      maxEntries: config.get(options.controllerMaxEntries),
      stabilizationWindowMs: config.get(options.stabilizationWindowMs),
      deadMemberMs: config.get(options.deadMemberMs),
    },
    host: {
      busyMs: eventLoopBusyMs,
      term: () => replicator.term,
      standingOf: (id) => ({
        votes: replicator.membership?.voters.includes(id) === true,
        answers: replicator.progressOf(id)?.reachable === true,
      }),
      release: (name, done) => membershipManager.release(name, done),
    },
  };
}
