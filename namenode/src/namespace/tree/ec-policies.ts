import { ByteReader } from '@rfs/base/bytes';
import { type ErasureCodingPolicy, REPLICATION_EC_POLICY, SYSTEM_EC_POLICIES } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import { ErasureCodingPolicyState as State } from '@rfs/protocol/messages';
import { decodeEcPolicy } from '../inodes/redundancy.js';
import type { Refusal } from '../refusal.js';
import { TablePrefix, tableKeyBounds } from '../rows/keys.js';
import type { NamespaceLimits } from '../rows/limits.js';
import type { InodeTree } from './tree.js';

/** A policy that the filesystem knows (ErasureCodingPolicyInfo). */
export interface EcPolicyInfo {
  readonly policy: ErasureCodingPolicy;
  readonly state: State;
}

interface Source {
  readonly tree: InodeTree;
  readonly limits: NamespaceLimits;
}

/** The built-in policies and at most 64 user-defined ones, sorted by name (ErasureCodingPolicyManager). */
export function listEcPolicies({ tree, limits }: Source): EcPolicyInfo[] {
  const byId = new Map<number, EcPolicyInfo>();
  for (const policy of SYSTEM_EC_POLICIES) {
    byId.set(policy.id, { policy, state: policy.name === limits.defaultEcPolicy ? State.ENABLED : State.DISABLED });
  }
  tree.store.range(...tableKeyBounds(TablePrefix.EC_POLICIES), (_key, value) => {
    const reader = new ByteReader(value);
    const policy = decodeEcPolicy(reader);
    byId.set(policy.id, { policy, state: reader.uint8() as State });
    return true;
  });
  return [...byId.values()].sort((a, b) => (a.policy.name < b.policy.name ? -1 : 1));
}

export function enabledEcPolicies(source: Source): ErasureCodingPolicy[] {
  return listEcPolicies(source).flatMap(({ policy, state }) => (state === State.ENABLED ? [policy] : []));
}

const LEGACY_CODEC = 'rfs does not have the codec rs-legacy. Use the codec rs, as in RS-6-3-1024k';

/**
 * The enabled policy with this name, for a directory or a file. "replication" is always enabled, and gives
 * REPLICATION_EC_POLICY. The legacy codec is refused only here, because scripts add and enable all of Hadoop's policies.
 */
export function enabledEcPolicy(source: Source, name: string): ErasureCodingPolicy | Refusal {
  if (name.toLowerCase() === REPLICATION_EC_POLICY.name) return REPLICATION_EC_POLICY;
  const enabled = enabledEcPolicies(source);
  const found = enabled.find((policy) => policy.name === name);
  if (found?.codec === 'rs-legacy') return failure('HadoopIllegalArgumentException', LEGACY_CODEC);
  return (
    found ??
    failure(
      'HadoopIllegalArgumentException',
      `Policy '${name}' does not match any enabled erasure coding policies: ` +
        `[${enabled.map((policy) => policy.name).join(', ')}]. ` +
        'An erasure coding policy can be enabled by enableErasureCodingPolicy API.',
    )
  );
}
