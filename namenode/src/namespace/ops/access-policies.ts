import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, SetPoliciesCommand } from '../../generated/command.js';
import type { PolicyEngine } from '../../policy-engine/index.js';
import {
  createPolicyEngine,
  MAX_RANGER_POLICIES_BYTES,
  rangerPoliciesOf,
  StoredRangerPolicies,
} from '../access-policies/stored-policies.js';
import type { NamespaceOpContext } from '../batch/context.js';
import { defineCommand } from '../commands/command.js';
import { EMPTY_COMMAND_FOOTPRINT } from '../commands/footprint.js';
import { createRangeCheck } from '../commands/range-checks.js';
import { REPLY_NOT_CACHED } from '../commands/reply-codecs.js';
import type { Refusal } from '../refusal.js';

const digestRange = createRangeCheck('length of the digest of the policies', 0, 128);
const textRange = createRangeCheck('size of the policies in bytes', 0, MAX_RANGER_POLICIES_BYTES);
const timeRange = createRangeCheck('time at which the policies were confirmed', 0, Number.MAX_SAFE_INTEGER);

export const accessPolicyCommands = {
  [CommandKind.SET_POLICIES]: defineCommand({
    codec: SetPoliciesCommand,
    ranges: (c) => digestRange(c.digest.length) ?? textRange(c.policies?.length ?? 0) ?? timeRange(c.confirmedMs ?? 0),
    footprint: () => EMPTY_COMMAND_FOOTPRINT,
    reply: REPLY_NOT_CACHED,
    apply: setPolicies,
  }),
};

/**
 * Replaces, confirms or removes the policies. Safe mode does not prevent this, because a new denial must take effect.
 */
function setPolicies({ view, timeMs }: NamespaceOpContext, command: SetPoliciesCommand): true | Refusal {
  const { digest, policies: text, confirmedMs = timeMs } = command;
  const { tree, writer, state } = view;
  const known = rangerPoliciesOf(tree);
  if (known?.header.digest === digest) {
    const confirmed = new StoredRangerPolicies({ ...known.header, confirmedMs }, known.engine);
    view.changes++;
    confirmed.save(writer);
    tree.authorizer = confirmed;
    return true;
  }
  let next: StoredRangerPolicies | undefined;
  if (digest !== '') {
    const engine = text && validEngineOf(text);
    if (text === undefined || engine === undefined) return failure('IOException', 'The command has no valid policies');
    const header = { digest, sinceIndex: state.appliedIndex, confirmedMs, lengthBytes: text.length };
    next = new StoredRangerPolicies(header, engine);
  }
  view.changes++;
  known?.remove(writer);
  next?.save(writer, text);
  tree.authorizer = next;
  return true;
}

function validEngineOf(text: Uint8Array): PolicyEngine | undefined {
  try {
    return createPolicyEngine(text);
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof TypeError) return undefined;
    throw error;
  }
}
