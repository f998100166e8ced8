import { longOfNumber, MAX_LONG } from '@rfs/base/bytes';
import type { Failure } from '@rfs/base/failure';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import type { RequestOf } from '@rfs/protocol/service';
import { CommandKind, type CommandMessage, checkMaySetQuota, type StateMachine } from '../../namespace/index.js';
import type { CallDeclarations } from '../call-declaration.js';
import type { ClientCallConfig } from '../config.js';
import { createCommandHandler, emptyResponse, type MutatingCallDeps } from '../single-command-call.js';

export interface QuotaDeps extends MutatingCallDeps {
  readonly machine: StateMachine;
  readonly config: ClientCallConfig;
}

/** HdfsConstants.QUOTA_DONT_SET: the quota is not changed. */
const QUOTA_DONT_SET = MAX_LONG;
/** HdfsConstants.QUOTA_RESET: the quota is removed. */
const QUOTA_RESET = -1;

const givenQuota = (quota: number): number | undefined => (quota === QUOTA_DONT_SET ? undefined : quota);

type Request = RequestOf<'setQuota'>;

function commandOf(request: Request): CommandMessage<typeof CommandKind.SET_QUOTA> {
  return {
    path: request.path,
    namespaceQuota: givenQuota(request.namespaceQuota),
    spaceQuotaBytes: givenQuota(request.storagespaceQuota),
    storageType: request.storageType,
  };
}

function checkNumbers({ namespaceQuota, storagespaceQuota }: Request): Failure<ExceptionCode> | undefined {
  if (namespaceQuota >= QUOTA_RESET && storagespaceQuota >= QUOTA_RESET) return undefined;
  const text = `Illegal value for nsQuota or ssQuota : ${longOfNumber(namespaceQuota)} and ${longOfNumber(storagespaceQuota)}`;
  return failure('IllegalArgumentException', text);
}

/**
 * A quota by storage type must be the only quota in the request, and such quotas must not be switched off. The missing
 * space in the message is Apache's.
 */
function checkType({ namespaceQuota, storageType }: Request, { config }: QuotaDeps): Failure | undefined {
  if (storageType === undefined || (config.typeQuotas && namespaceQuota === QUOTA_DONT_SET)) return undefined;
  return failure(
    'UnsupportedActionException',
    `Failed to set quota by storage type because eitherdfs.quota.by.storage.type.enabled is set to ${config.typeQuotas} ` +
      `or nsQuota value is illegal ${longOfNumber(namespaceQuota)}`,
  );
}

/** FSNamesystem.getQuotaCommand. */
function quotaCommand({ namespaceQuota, storagespaceQuota }: Request): string {
  if (namespaceQuota === QUOTA_RESET && storagespaceQuota === QUOTA_DONT_SET) return 'clearQuota';
  if (namespaceQuota === QUOTA_DONT_SET && storagespaceQuota === QUOTA_RESET) return 'clearSpaceQuota';
  return storagespaceQuota === QUOTA_DONT_SET ? 'setQuota' : 'setSpaceQuota';
}

/** Calls about quotas. */
export const quotaCalls = {
  setQuota: {
    route: 'CHANGE',
    target: ({ path }) => ({ path, reach: 'SUBTREE' }),
    audit: { command: quotaCommand, source: ({ path }) => path },
    handler: createCommandHandler({
      kind: CommandKind.SET_QUOTA,
      what: (request) => `Cannot set quota on ${request.path}`,
      check: (request, deps, caller) => {
        const wrong = checkNumbers(request) ?? checkType(request, deps);
        if (wrong === undefined) return undefined;
        // HDFS checks the caller first. For a valid request, the caller is checked when the command is applied, so that
        // a retry gets the original response even if owners may no longer set quotas.
        return checkMaySetQuota(deps.machine.limits, caller, commandOf(request)) ?? wrong;
      },
      command: commandOf,
      respond: emptyResponse,
    }),
  },
} satisfies CallDeclarations<QuotaDeps>;
