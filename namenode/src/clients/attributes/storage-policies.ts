import { type Failure, isFailure } from '@rfs/base/failure';
import { SATISFY_XATTR } from '@rfs/protocol/attributes';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import { type StorageTypeProto as StorageType, XAttrSetFlagProto } from '@rfs/protocol/messages';
import {
  type Caller,
  CommandKind,
  checkSuperuser,
  getReadable,
  STORAGE_POLICIES,
  type StateMachine,
  type StoragePolicy,
  storagePolicyById,
  storagePolicyByName,
} from '../../namespace/index.js';
import { attributeChange, type Calls, treeFor } from '../call.js';
import type { ClientsConfig } from '../config.js';
import { type ChangeDeps, handle, nothing } from '../simple-change.js';

export interface StoragePolicyDeps extends ChangeDeps {
  readonly machine: StateMachine;
  readonly config: ClientsConfig;
}

/** Refuses the caller if the configuration does not allow them this operation on storage policies. */
export function mayChange(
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
export function checkTiering(subject: string, { config }: StoragePolicyDeps): Failure<ExceptionCode> | undefined {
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

/** FSNamesystem.checkStoragePolicyEnabled */
function checkSwitchedOn(verb: string, { config }: StoragePolicyDeps): Failure<ExceptionCode> | undefined {
  if (config.storagePolicies !== 'off') return undefined;
  return failure('IOException', `Failed to ${verb} storage policy since dfs.storage.policy.enabled is set to false.`);
}

/** Refuses a name that no policy has. */
export function checkPolicyName(name: string): Failure<ExceptionCode> | undefined {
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
export const storagePolicies = {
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
      const tree = treeFor(deps, request.path);
      const inode = getReadable(tree, caller, request.path, 'File/Directory does not exist: ');
      if (isFailure(inode)) sink.fail(inode);
      else {
        const policy = storagePolicyById(tree.policyOf(inode), deps.config.defaultStoragePolicy);
        sink.reply({ storagePolicy: policyMessage(policy) });
      }
    },
  },
  setStoragePolicy: {
    ...attributeChange('setStoragePolicy'),
    handler: handle({
      kind: CommandKind.SET_STORAGE_POLICY,
      what: (request) => `Cannot set storage policy for ${request.src}`,
      check: (request, deps, caller) => mayChange('set', deps, caller) ?? checkPolicyName(request.policyName),
      command: (request) => ({ path: request.src, policyId: storagePolicyByName(request.policyName)?.id ?? 0 }),
      respond: nothing,
    }),
  },
  unsetStoragePolicy: {
    ...attributeChange('unsetStoragePolicy'),
    handler: handle({
      kind: CommandKind.SET_STORAGE_POLICY,
      what: (request) => `Cannot unset storage policy for ${request.src}`,
      check: (_request, deps, caller) => mayChange('unset', deps, caller),
      command: (request) => ({ path: request.src, policyId: 0 }),
      respond: nothing,
    }),
  },
  /**
   * Marks the inode, as HDFS does; the leader's TieringService does the work. The value is unique per request, so
   * completing an earlier request does not remove the mark.
   */
  satisfyStoragePolicy: {
    ...attributeChange('satisfyStoragePolicy', 'AT_MOST_ONCE'),
    handler: handle({
      kind: CommandKind.SET_XATTR,
      what: ({ src }) => `Cannot satisfy storage policy for ${src}`,
      check: (_request, deps, caller) =>
        mayChange('satisfy', deps, caller) ?? checkMarks(deps) ?? checkTiering('satisfyStoragePolicy', deps),
      command: ({ src }, { machine, config }) => ({
        path: src,
        ...SATISFY_XATTR,
        value: Buffer.from(String(machine.appliedIndex)),
        flags: XAttrSetFlagProto.XATTR_CREATE | XAttrSetFlagProto.XATTR_REPLACE,
        limit: config.maxXAttrs + 1,
      }),
      respond: nothing,
    }),
  },
} satisfies Calls<StoragePolicyDeps>;
