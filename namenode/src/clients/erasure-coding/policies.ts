import { maxOf } from '@rfs/base/collections';
import { isFailure } from '@rfs/base/failure';
import {
  canSurviveRackLoss,
  type ErasureCodingPolicy,
  ecPolicyFromProto,
  ecPolicyToProto,
  REPLICATION_EC_POLICY,
  requiredDatanodeCount,
} from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import { type ECTopologyVerifierResultProto, ErasureCodingPolicyState as State } from '@rfs/protocol/messages';
import type { BlockManager, Datanode } from '../../blocks/index.js';
import {
  type AddedEcPolicies,
  CommandKind,
  checkSuperuser,
  ecPolicyOf,
  enabledEcPolicies,
  getReadableInode,
  listEcPolicies,
  type StateMachine,
} from '../../namespace/index.js';
import { CommandReplySink } from '../../runtime/index.js';
import {
  attributeChangeCallTraits,
  type CallDeclarations,
  liveOrSnapshotTreeFor,
  pathReadCallTraits,
} from '../call-declaration.js';
import type { ClientCallConfig } from '../config.js';
import {
  createCommandHandler,
  emptyResponse,
  type MutatingCallDeps,
  type SingleCommandCall,
} from '../single-command-call.js';

export interface ErasureCodingDeps extends MutatingCallDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly config: ClientCallConfig;
}

/** Hadoop's codecs and their implementations. Clients run them, not the namenode (CodecRegistry). */
const CODECS = [
  { codec: 'rs', coders: 'rs_native, rs_java' },
  { codec: 'rs-legacy', coders: 'rs-legacy_java' },
  { codec: 'xor', coders: 'xor_native, xor_java' },
];

type StateMethod = `${'enable' | 'disable' | 'remove'}ErasureCodingPolicy`;

/** A superuser's call that gives a policy this state. */
function toState(
  verb: string,
  state: State,
): SingleCommandCall<StateMethod, typeof CommandKind.SET_EC_POLICY_STATE, unknown> {
  return {
    kind: CommandKind.SET_EC_POLICY_STATE,
    what: ({ ecPolicyName }) => `Cannot ${verb} erasure coding policy ${ecPolicyName}`,
    check: (_request, _deps, caller) => checkSuperuser(caller, `${verb}ErasureCodingPolicy`),
    command: ({ ecPolicyName }) => ({ name: ecPolicyName, state }),
    respond: emptyResponse,
  };
}

/** ECTopologyVerifier: whether there are enough datanodes and racks for each of the policies. */
function verify(
  datanodes: readonly Datanode[],
  policies: readonly ErasureCodingPolicy[],
): ECTopologyVerifierResultProto {
  if (policies.length === 0) return { resultMessage: 'No erasure coding policy is given.', isSupported: true };
  const racks = new Set(datanodes.map(({ rack }) => rack)).size;
  const neededNodes = maxOf(policies.map(requiredDatanodeCount));
  const neededRacks = maxOf(policies.map((policy) => Math.ceil(requiredDatanodeCount(policy) / policy.parityUnits)));
  const all = policies.map(({ name }) => name).join(', ');
  const short = (needed: number, what: string, there: number): string =>
    `${needed} ${what} are required for the erasure coding policies: ${all}. The number of ${what} is only ${there}.`;
  if (datanodes.length < neededNodes) {
    return { resultMessage: short(neededNodes, 'DataNodes', datanodes.length), isSupported: false };
  }
  if (racks < neededRacks) return { resultMessage: short(neededRacks, 'racks', racks), isSupported: false };
  const uneven = policies.find(
    (policy) =>
      !canSurviveRackLoss(
        policy,
        datanodes.map(({ rack }) => rack),
      ),
  );
  if (uneven !== undefined) {
    const resultMessage =
      `The racks are too uneven for ${uneven.name}: it needs ${requiredDatanodeCount(uneven)} DataNodes, of which at most ` +
      `${uneven.parityUnits} are on one rack.`;
    return { resultMessage, isSupported: false };
  }
  return { resultMessage: `The cluster setup can support EC policies: ${all}`, isSupported: true };
}

/** Calls about erasure coding policies (hdfs ec). */
export const erasureCodingCalls = {
  addErasureCodingPolicies: {
    route: 'AT_MOST_ONCE',
    target: 'SHARED',
    audit: { command: 'addErasureCodingPolicies' },
    handler: (deps, request, context, caller, sink) => {
      const refusal =
        checkSuperuser(caller, 'addErasureCodingPolicies') ??
        deps.checkStartup(() => 'Cannot add erasure coding policy', { context, kind: CommandKind.ADD_EC_POLICIES });
      if (refusal !== undefined) return sink.fail(refusal);
      const respond = (added: AddedEcPolicies) => ({
        responses: request.ecPolicies.map((policy, i) => {
          const result = added[i] ?? 'Addition of user defined erasure coding policy is disabled.';
          if (typeof result === 'string') return { policy, succeed: false, errorMsg: result };
          return { policy: ecPolicyToProto(result), succeed: true };
        }),
      });
      if (!deps.config.userEcPolicies) return sink.reply(respond([]));
      const command = { policies: request.ecPolicies.map(ecPolicyFromProto) };
      deps.proposer.propose(CommandKind.ADD_EC_POLICIES, command, caller, context, new CommandReplySink(sink, respond));
    },
  },
  enableErasureCodingPolicy: {
    route: 'AT_MOST_ONCE',
    target: 'SHARED',
    audit: { command: 'enableErasureCodingPolicy', source: ({ ecPolicyName }) => ecPolicyName },
    handler: createCommandHandler(toState('enable', State.ENABLED)),
  },
  disableErasureCodingPolicy: {
    route: 'AT_MOST_ONCE',
    target: 'SHARED',
    audit: { command: 'disableErasureCodingPolicy', source: ({ ecPolicyName }) => ecPolicyName },
    handler: createCommandHandler(toState('disable', State.DISABLED)),
  },
  removeErasureCodingPolicy: {
    route: 'AT_MOST_ONCE',
    target: 'SHARED',
    audit: { command: 'removeErasureCodingPolicy', source: ({ ecPolicyName }) => ecPolicyName },
    handler: createCommandHandler(toState('remove', State.REMOVED)),
  },
  setErasureCodingPolicy: {
    ...attributeChangeCallTraits('setErasureCodingPolicy', 'AT_MOST_ONCE'),
    handler: createCommandHandler({
      kind: CommandKind.SET_EC_POLICY,
      what: ({ src }) => `Cannot set erasure coding policy on ${src}`,
      command: ({ src, ecPolicyName }, { machine }) => ({
        path: src,
        name: ecPolicyName ?? machine.limits.defaultEcPolicy,
      }),
      respond: emptyResponse,
    }),
  },
  unsetErasureCodingPolicy: {
    ...attributeChangeCallTraits('unsetErasureCodingPolicy', 'AT_MOST_ONCE'),
    handler: createCommandHandler({
      kind: CommandKind.SET_EC_POLICY,
      what: ({ src }) => `Cannot unset erasure coding policy on ${src}`,
      command: ({ src }) => ({ path: src }),
      respond: emptyResponse,
    }),
  },
  getErasureCodingPolicies: {
    route: 'COORDINATED',
    target: 'ANY',
    audit: { command: 'getErasureCodingPolicies' },
    handler: ({ machine }, _request, _context, _caller, sink) =>
      sink.reply({
        ecPolicies: listEcPolicies(machine).map(({ policy, state }) => ({ ...ecPolicyToProto(policy), state })),
      }),
  },
  getErasureCodingCodecs: {
    route: 'COORDINATED',
    target: 'ANY',
    audit: { command: 'getErasureCodingCodecs' },
    handler: (_deps, _request, _context, _caller, sink) => sink.reply({ codec: CODECS }),
  },
  getErasureCodingPolicy: {
    ...pathReadCallTraits('getErasureCodingPolicy'),
    handler: (deps, { src }, _context, caller, sink) => {
      const inode = getReadableInode(liveOrSnapshotTreeFor(deps, src), caller, src, 'Path not found: ', src);
      if (isFailure(inode)) return sink.fail(inode);
      const policy = ecPolicyOf(inode);
      sink.reply({ ecPolicy: policy && ecPolicyToProto(policy) });
    },
  },
  getECTopologyResultForPolicies: {
    route: 'ANYWHERE',
    target: 'ANY',
    audit: 'NONE',
    handler: ({ machine, blocks }, { policies: names }, _context, caller, sink) => {
      const denied = checkSuperuser(caller, 'getECTopologyResultForPolicies');
      if (denied !== undefined) return sink.fail(denied);
      const known = [REPLICATION_EC_POLICY, ...listEcPolicies(machine).map(({ policy }) => policy)];
      const policies = names.length === 0 ? enabledEcPolicies(machine) : [];
      for (const name of names) {
        const policy = known.find((candidate) => candidate.name === name);
        if (policy === undefined) {
          return sink.fail(
            failure('HadoopIllegalArgumentException', `The given erasure coding policy ${name} does not exist.`),
          );
        }
        policies.push(policy);
      }
      sink.reply({ response: verify(blocks.datanodeReport('LIVE'), policies) });
    },
  },
} satisfies CallDeclarations<ErasureCodingDeps>;
