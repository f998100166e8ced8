import { type Failure, isFailure } from '@rfs/base/failure';
import { SATISFY_STORAGE_POLICY_XATTR } from '@rfs/protocol/attributes';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import { type StorageTypeProto as StorageType, XAttrSetFlagProto } from '@rfs/protocol/messages';
import {
  type Caller,
  CommandKind,
  checkSuperuser,
  getReadableInode,
  STORAGE_POLICIES,
  type StateMachine,
  type StoragePolicy,
  storagePolicyById,
  storagePolicyByName,
} from '../../namespace/index.js';
import { attributeChangeCallTraits, type CallDeclarations, liveOrSnapshotTreeFor } from '../call-declaration.js';
import type { ClientCallConfig } from '../config.js';
import { createCommandHandler, emptyResponse, type MutatingCallDeps } from '../single-command-call.js';

export interface StoragePolicyDeps extends MutatingCallDeps {
  readonly machine: StateMachine;
  readonly config: ClientCallConfig;
}

/** Refuses the caller if the configuration does not allow them this operation on storage policies. */
export function checkStoragePolicyAllowed(
  verb: 'set' | 'unset' | 'satisfy',
  deps: StoragePolicyDeps,
  caller: Caller,
): Failure | undefined {
  return (
    checkSwitchedOn(verb, deps) ??
    (deps.config.storagePolicies === 'superusers' ? checkSuperuser(caller, `${verb}StoragePolicy`) : undefined)
  );
}

/** Refuses a request that would have no effect without the feature "tiering". */
export function checkTieringAvailable(
  subject: string,
  { config }: StoragePolicyDeps,
): Failure<ExceptionCode> | undefined {
  if (!config.lacksTiering) return undefined;
  return failure('UnsupportedOperationException', `${subject} needs the feature "tiering", which this build lacks`);
}

/** Without extended attributes, the mark could never be removed. */
function checkMarks({ config }: StoragePolicyDeps): Failure<ExceptionCode> | undefined {
  if (config.xattrsEnabled) return undefined;
  return failure(
    'IOException',
    'Failed to satisfy storage policy since dfs.namenode.xattrs.enabled is set to false. Use rfs mover.',
  );
}

/** FSNamesystem.checkStoragePolicyEnabled and validateStoragePolicySatisfy */
function checkSwitchedOn(verb: string, { config }: StoragePolicyDeps): Failure<ExceptionCode> | undefined {
  const refusal = (since: string) => failure('IOException', `Failed to ${verb} storage policy since ${since}.`);
  if (config.storagePolicies === 'off') return refusal('dfs.storage.policy.enabled is set to false');
  if (verb !== 'satisfy' || config.satisfiesStoragePolicies) return undefined;
  return refusal('dfs.storage.policy.satisfier.mode is set to none. Use rfs mover');
}

/** Refuses a name that no policy has. */
export function checkStoragePolicyName(name: string): Failure<ExceptionCode> | undefined {
  if (storagePolicyByName(name) !== undefined) return undefined;
  return failure('HadoopIllegalArgumentException', `Cannot find a block policy with the name ${name}`);
}

/** Empty lists of types are left out, as in HDFS. */
const typesOf = (types: readonly StorageType[]) => (types.length === 0 ? undefined : { storageTypes: [...types] });

function policyMessage(policy: StoragePolicy) {
  return {
    policyId: policy.id,
    name: policy.name,
    creationPolicy: { storageTypes: [...policy.types] },
    creationFallbackPolicy: typesOf(policy.creationFallbacks),
    replicationFallbackPolicy: typesOf(policy.replicationFallbacks),
  };
}

/** Calls about storage policies (hdfs storagepolicies). */
export const storagePolicyCalls = {
  getStoragePolicies: {
    route: 'COORDINATED',
    target: 'ANY',
    audit: 'NONE',
    handler: (_deps, _request, _context, _caller, sink) =>
      sink.reply({ policies: STORAGE_POLICIES.map(policyMessage) }),
  },
  getStoragePolicy: {
    route: 'COORDINATED',
    target: ({ path }) => ({ path, reach: 'ENTRY' }),
    audit: 'NONE',
    handler: (deps, request, _context, caller, sink) => {
      const tree = liveOrSnapshotTreeFor(deps, request.path);
      const inode = getReadableInode(tree, caller, request.path, 'File/Directory does not exist: ');
      if (isFailure(inode)) sink.fail(inode);
      else {
        const policy = storagePolicyById(tree.policyOf(inode), deps.config.defaultStoragePolicy);
        sink.reply({ storagePolicy: policyMessage(policy) });
      }
    },
  },
  setStoragePolicy: {
    ...attributeChangeCallTraits('setStoragePolicy'),
    handler: createCommandHandler({
      kind: CommandKind.SET_STORAGE_POLICY,
      what: (request) => `Cannot set storage policy for ${request.src}`,
      check: (request, deps, caller) =>
        checkStoragePolicyAllowed('set', deps, caller) ?? checkStoragePolicyName(request.policyName),
      command: (request) => ({ path: request.src, policyId: storagePolicyByName(request.policyName)?.id ?? 0 }),
      respond: emptyResponse,
    }),
  },
  unsetStoragePolicy: {
    ...attributeChangeCallTraits('unsetStoragePolicy'),
    handler: createCommandHandler({
      kind: CommandKind.SET_STORAGE_POLICY,
      what: (request) => `Cannot unset storage policy for ${request.src}`,
      check: (_request, deps, caller) => checkStoragePolicyAllowed('unset', deps, caller),
      command: (request) => ({ path: request.src, policyId: 0 }),
      respond: emptyResponse,
    }),
  },
  /**
   * Marks the inode, as HDFS does; the leader's TieringService does the work. The value is unique per request, so
   * completing an earlier request does not remove the mark.
   */
  satisfyStoragePolicy: {
    ...attributeChangeCallTraits('satisfyStoragePolicy', 'AT_MOST_ONCE'),
    handler: createCommandHandler({
      kind: CommandKind.SET_XATTR,
      what: ({ src }) => `Cannot satisfy storage policy for ${src}`,
      check: (_request, deps, caller) =>
        checkStoragePolicyAllowed('satisfy', deps, caller) ??
        checkMarks(deps) ??
        checkTieringAvailable('satisfyStoragePolicy', deps),
      command: ({ src }, { machine, config }) => ({
        path: src,
        ...SATISFY_STORAGE_POLICY_XATTR,
        value: Buffer.from(String(machine.appliedIndex)),
        flags: XAttrSetFlagProto.XATTR_CREATE | XAttrSetFlagProto.XATTR_REPLACE,
        limit: config.maxXAttrs + 1,
      }),
      respond: emptyResponse,
    }),
  },
} satisfies CallDeclarations<StoragePolicyDeps>;
