import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, SetPoliciesCommand } from '../../generated/command.js';
import type { PolicyEngine } from '../../policy-engine/index.js';
import type { OpContext } from '../batch/context.js';
import { command } from '../commands/command.js';
import { NO_INODE } from '../commands/footprint.js';
import { range } from '../commands/ranges.js';
import { NOT_CACHED } from '../commands/replies.js';
import { engineOf, MAX_POLICY_BYTES, policiesOf, StoredPolicies } from '../policies/stored-policies.js';
import type { Refusal } from '../refusal.js';

const digestRange = range('length of the digest of the policies', 0, 128);
const textRange = range('size of the policies in bytes', 0, MAX_POLICY_BYTES);
const timeRange = range('time at which the policies were confirmed', 0, Number.MAX_SAFE_INTEGER);

export const accessPolicyCommands = {
  [CommandKind.SET_POLICIES]: command({
    codec: SetPoliciesCommand,
    ranges: (c) => digestRange(c.digest.length) ?? textRange(c.policies?.length ?? 0) ?? timeRange(c.confirmedMs ?? 0),
    footprint: () => NO_INODE,
    reply: NOT_CACHED,
    apply: setPolicies,
  }),
};

/**
 * Replaces, confirms or removes the policies. Safe mode does not prevent this, because a new denial must take effect.
 */
function setPolicies({ view, timeMs }: OpContext, command: SetPoliciesCommand): true | Refusal {
  const { digest, policies: text, confirmedMs = timeMs } = command;
  const { tree, writer, state } = view;
  const known = policiesOf(tree);
  if (known?.header.digest === digest) {
    const confirmed = new StoredPolicies({ ...known.header, confirmedMs }, known.engine);
    view.changes++;
    confirmed.save(writer);
    tree.authorizer = confirmed;
    return true;
  }
  let next: StoredPolicies | undefined;
  if (digest !== '') {
    const engine = text && validEngineOf(text);
    if (text === undefined || engine === undefined) return failure('IOException', 'The command has no valid policies');
    const header = { digest, sinceIndex: state.appliedIndex, confirmedMs, lengthBytes: text.length };
    next = new StoredPolicies(header, engine);
  }
  view.changes++;
  known?.remove(writer);
  next?.save(writer, text);
  tree.authorizer = next;
  return true;
}

function validEngineOf(text: Uint8Array): PolicyEngine | undefined {
  try {
    return engineOf(text);
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof TypeError) return undefined;
    throw error;
  }
}
