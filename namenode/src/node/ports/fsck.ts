import { formatAddress } from '@rfs/base/address';
import { isSecure, namenodeOptions as options } from '@rfs/base/config';
import { type Failure, FailureError, orThrow } from '@rfs/base/failure';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { LostFoundPlan, LostFoundRequest } from '@rfs/client/repair';
import type { TokenProto } from '@rfs/protocol/messages';
import { DELEGATION_TOKEN_KIND } from '@rfs/protocol/tokens';
import { Fsck } from '../../admin/index.js';
import { defaultStoragePolicy } from '../../clients/index.js';
import { serviceConfig } from '../config.js';
import { openDataProcess } from '../data-process/launcher.js';
import type { Namenode } from './namenode.js';

/** Builds fsck. The data process reads and copies the damaged files. */
export function openFsck(namenode: Namenode, lifecycle: Lifecycle): Fsck {
  const { config, env, core, running } = namenode;
  const dataProcess = openDataProcess(config, env, formatAddress(namenode.rpc), lifecycle);
  const { machine, blocks, checkState } = core;
  const service = running.services.calls.queued;
  const { scheduler } = running.services.runtime;
  const { poolId, knownStorages } = running.services.clients;
  const rescue = async (request: LostFoundRequest, user: string): Promise<LostFoundPlan | Failure> => {
    try {
      return (await dataProcess.run({
        kind: 'rescue',
        request,
        user,
        token: tokenFor(user, namenode),
      })) as LostFoundPlan;
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      return error.failure;
    }
  };
  return new Fsck(
    {
      machine,
      blocks,
      scheduler,
      clock: env.clock,
      poolId,
      knownStorages,
      checkState,
      audit: running.audit,
      config: serviceConfig(config),
    },
    running.callers,
    service,
    {
      defaultReplication: config.get(options.replication),
      defaultStoragePolicy: defaultStoragePolicy(config),
      minReplication: config.get(options.minReplication),
      staleIntervalMs: config.get(options.staleIntervalMs),
    },
    (request, user, done) => void rescue(request, user).then(done),
  );
}

/**
 * The namenode's Kerberos principal is not a proxy user, so it needs a token to act for a user. Throws FailureError.
 */
function tokenFor(user: string, { config, env, running }: Namenode): TokenProto | undefined {
  if (user === env.user || !isSecure(config) || env.credentials?.certificate !== undefined) return undefined;
  return orThrow(running.services.tokens.issueStateless({ user, realUser: undefined }, DELEGATION_TOKEN_KIND, ''));
}
