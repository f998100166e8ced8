import { ByteWriter } from '@rfs/base/bytes';
import { isFailure } from '@rfs/base/failure';
import {
  type ErasureCodingPolicy,
  FIRST_USER_EC_POLICY_ID,
  MAX_CELL_BYTES,
  MAX_INTERNAL_BLOCKS,
  withEcPolicyName,
} from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import { ErasureCodingPolicyState as State } from '@rfs/protocol/messages';
import {
  AddEcPoliciesCommand,
  CommandKind,
  SetEcPolicyCommand,
  SetEcPolicyStateCommand,
} from '../../../generated/command.js';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import { checkSafeMode, type NamespaceOpContext } from '../../batch/context.js';
import { defineCommand } from '../../commands/command.js';
import { EMPTY_COMMAND_FOOTPRINT, inheritedAttributesCommandFootprint } from '../../commands/footprint.js';
import { checkEcPolicyNameLength, createRangeCheck } from '../../commands/range-checks.js';
import { REPLY_NOT_CACHED, SUCCESS_REPLY_CODEC } from '../../commands/reply-codecs.js';
import { InodeFlag, InodeKind } from '../../inodes/inode.js';
import { encodeEcPolicy } from '../../inodes/redundancy.js';
import { NO_SNAPSHOT_SPANS } from '../../inodes/snapshot-spans.js';
import { checkRollbackSupportsEc } from '../../migration-trial.js';
import { Access } from '../../permissions/access.js';
import { checkAccess } from '../../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../../permissions/resolve.js';
import type { Refusal } from '../../refusal.js';
import { TablePrefix } from '../../rows/keys.js';
import { enabledEcPolicy, listEcPolicies } from '../../tree/ec-policies.js';

/** ErasureCodeConstants.MAX_POLICY_ID */
const MAX_POLICY_ID = 127;

/** For each policy of the command: the policy with its id and name, or why it was not added. */
export type AddedEcPolicies = readonly (ErasureCodingPolicy | string)[];

const countRange = createRangeCheck('number of new erasure coding policies', 0, 64);
const stateRange = createRangeCheck('state of an erasure coding policy', 1, 3);

export const ecPolicyCommands = {
  [CommandKind.ADD_EC_POLICIES]: defineCommand({
    codec: AddEcPoliciesCommand,
    ranges: (c) => countRange(c.policies.length),
    footprint: () => ({ ...EMPTY_COMMAND_FOOTPRINT, changesSharedState: true }),
    reply: REPLY_NOT_CACHED,
    apply: addEcPolicies,
  }),
  [CommandKind.SET_EC_POLICY_STATE]: defineCommand({
    codec: SetEcPolicyStateCommand,
    ranges: (c) => checkEcPolicyNameLength(c.name.length) ?? stateRange(c.state),
    footprint: () => ({ ...EMPTY_COMMAND_FOOTPRINT, changesSharedState: true }),
    reply: SUCCESS_REPLY_CODEC,
    apply: setEcPolicyState,
  }),
  [CommandKind.SET_EC_POLICY]: defineCommand({
    codec: SetEcPolicyCommand,
    ranges: (c) => checkEcPolicyNameLength(c.name?.length ?? 0),
    footprint: ({ path }) => inheritedAttributesCommandFootprint(path),
    reply: SUCCESS_REPLY_CODEC,
    apply: setEcPolicy,
  }),
};

/**
 * Adds disabled policies. A policy that already exists is returned unchanged (ErasureCodingPolicyManager.addPolicy).
 */
function addEcPolicies(context: NamespaceOpContext, command: AddEcPoliciesCommand): AddedEcPolicies | Refusal {
  const { view } = context;
  const refusal = checkSafeMode(context, 'Cannot add erasure coding policy') ?? checkRollbackSupportsEc(view.writer);
  if (refusal !== undefined) return refusal;
  return command.policies.map((requested) => {
    const known = listEcPolicies(view).map(({ policy }) => policy);
    const id = nextEcPolicyId(known);
    const policy = withEcPolicyName({ ...requested, id });
    const response = whyInvalid(policy) ?? known.find(({ name }) => name === policy.name);
    if (response !== undefined) return response;
    if (id > MAX_POLICY_ID) {
      return (
        'Adding erasure coding policy failed because the number of policies stored in the system already reached ' +
        `the threshold, which is ${MAX_POLICY_ID}`
      );
    }
    putEcPolicy(view, policy, State.DISABLED);
    return policy;
  });
}

/** The id of the next user-defined policy. */
export function nextEcPolicyId(known: readonly ErasureCodingPolicy[]): number {
  return known.reduce((next, policy) => Math.max(next, policy.id + 1), FIRST_USER_EC_POLICY_ID);
}

function whyInvalid({ codec, dataUnits, parityUnits, cellSizeBytes }: ErasureCodingPolicy): string | undefined {
  if (!['rs', 'xor', 'rs-legacy'].includes(codec)) return `Codec name ${codec} is not supported`;
  if (dataUnits < 1 || parityUnits < 1) return 'A policy needs at least one data unit and one parity unit';
  if (codec === 'xor' && parityUnits > 1) return 'The codec xor has only one parity unit. Use rs for more';
  const units = dataUnits + parityUnits;
  if (units > MAX_INTERNAL_BLOCKS) {
    return `Number of data and parity blocks in an EC group ${units} should not exceed maximum ${MAX_INTERNAL_BLOCKS}`;
  }
  if (cellSizeBytes > MAX_CELL_BYTES) {
    return `Cell size ${cellSizeBytes} should not exceed maximum ${MAX_CELL_BYTES} bytes`;
  }
  return cellSizeBytes === 0 || cellSizeBytes % 1024 !== 0 ? 'cellSize must be 1024 aligned' : undefined;
}

const VERBS = { [State.DISABLED]: 'disable', [State.ENABLED]: 'enable', [State.REMOVED]: 'remove' };

/** Enables, disables or removes a policy. Files and directories that use the policy keep it in every case. */
function setEcPolicyState(context: NamespaceOpContext, command: SetEcPolicyStateCommand): true | Refusal {
  const { name } = command;
  const state = command.state as State;
  const refusal =
    checkSafeMode(context, `Cannot ${VERBS[state]} erasure coding policy ${name}`) ??
    checkRollbackSupportsEc(context.view.writer);
  if (refusal !== undefined) return refusal;
  const known = listEcPolicies(context.view).find(({ policy }) => policy.name === name);
  if (known === undefined) return illegal(`The policy name ${name} does not exist`);
  const { policy } = known;
  if (state === State.REMOVED && policy.id < FIRST_USER_EC_POLICY_ID) {
    return illegal(`System erasure coding policy ${name} cannot be removed`);
  }
  if (state !== State.DISABLED || known.state === State.ENABLED) putEcPolicy(context.view, policy, state);
  return true;
}

/** Sets or removes the policy that new files get below a directory (FSDirErasureCodingOp). */
function setEcPolicy(context: NamespaceOpContext, command: SetEcPolicyCommand): true | Refusal {
  const { view, caller } = context;
  const verb = command.name === undefined ? 'unset' : 'set';
  const refusal =
    checkSafeMode(context, `Cannot ${verb} erasure coding policy on `, command.path) ??
    checkRollbackSupportsEc(view.writer);
  if (refusal !== undefined) return refusal;
  const policy = command.name === undefined ? null : enabledEcPolicy(view, command.name);
  if (isFailure(policy)) return policy;
  const path = resolvePath(view.tree, caller, command.path, PathResolutionMode.CHANGE_LINK);
  if (isFailure(path)) return path;
  const denied = checkAccess(view.tree, caller, path, Access.WRITE);
  if (denied !== undefined) return denied;
  const directory = path.last;
  if (directory === undefined) return failure('FileNotFoundException', `Path not found: ${path.text}`);
  if (directory.kind !== InodeKind.DIRECTORY) {
    const what = policy ? 'Attempt to set an erasure coding policy for' : 'Cannot unset an erasure coding policy on';
    return failure('IOException', `${what} a file ${path.text}`);
  }
  if (policy === null && directory.ecPolicy === null) {
    return failure('NoECPolicySetException', `No erasure coding policy explicitly set on ${path.text}`);
  }

  directory.ecPolicy = policy;
  if (policy === null) directory.flags &= ~InodeFlag.HAS_EC_POLICY;
  else directory.flags |= InodeFlag.HAS_EC_POLICY;
  view.touch(directory);
  view.feed.ecPolicySet(directory, policy?.name ?? '');
  return true;
}

export function putEcPolicy(view: NamespaceBatchView, policy: ErasureCodingPolicy, state: State): void {
  const row = new ByteWriter(32);
  encodeEcPolicy(row, policy);
  row.uint8(state);
  view.setRow(view.tree.keys.small(TablePrefix.EC_POLICIES, policy.id), row.written(), NO_SNAPSHOT_SPANS);
}

function illegal(text: string): Refusal {
  return failure('HadoopIllegalArgumentException', text);
}
