import type { ErasureCodingPolicyProto } from '../messages/index.js';

/** How a file is divided into cells, and how many blocks hold its data and parity. */
export interface ErasureCodingPolicy {
  readonly id: number;
  readonly name: string;
  readonly codec: string;
  readonly dataUnits: number;
  readonly parityUnits: number;
  readonly cellSizeBytes: number;
}

function system(id: number, name: string, codec: string, dataUnits: number, parityUnits: number): ErasureCodingPolicy {
  return { id, name, codec, dataUnits, parityUnits, cellSizeBytes: 1024 * 1024 };
}

/** The policy of a directory whose files are replicated, even if a parent directory has an erasure coding policy. */
export const REPLICATION_EC_POLICY = system(0, 'replication', 'replication', 1, 2);

/** HDFS's built-in policies, sorted by name. Messages contain only their ids (SystemErasureCodingPolicies). */
export const SYSTEM_EC_POLICIES: readonly ErasureCodingPolicy[] = [
  system(5, 'RS-10-4-1024k', 'rs', 10, 4),
  system(2, 'RS-3-2-1024k', 'rs', 3, 2),
  system(1, 'RS-6-3-1024k', 'rs', 6, 3),
  system(3, 'RS-LEGACY-6-3-1024k', 'rs-legacy', 6, 3),
  system(4, 'XOR-2-1-1024k', 'xor', 2, 1),
];

/** The policy that every Hadoop client knows by this id. */
export function builtInEcPolicy(id: number): ErasureCodingPolicy | undefined {
  return id === REPLICATION_EC_POLICY.id
    ? REPLICATION_EC_POLICY
    : SYSTEM_EC_POLICIES.find((policy) => policy.id === id);
}

/** The policy in a message (PBHelperClient.convertErasureCodingPolicy). */
export function ecPolicyFromProto({ id, name, schema, cellSize }: ErasureCodingPolicyProto): ErasureCodingPolicy {
  const known = builtInEcPolicy(id);
  if (known !== undefined) return known;
  const { codecName = '', dataUnits = 0, parityUnits = 0 } = schema ?? {};
  return { id, name: name ?? '', codec: codecName, dataUnits, parityUnits, cellSizeBytes: cellSize ?? 0 };
}

/** The message for a policy. Clients know the built-in ones by their ids (PBHelperClient.createECPolicyProtoBuilder). */
export function ecPolicyToProto(policy: ErasureCodingPolicy): ErasureCodingPolicyProto {
  const { id, name, codec: codecName, dataUnits, parityUnits, cellSizeBytes: cellSize } = policy;
  if (id < FIRST_USER_EC_POLICY_ID) return { id };
  return { id, name, schema: { codecName, dataUnits, parityUnits, options: [] }, cellSize };
}

/** The ids of user-defined policies start here (ErasureCodeConstants.USER_DEFINED_POLICY_START_ID). */
export const FIRST_USER_EC_POLICY_ID = 64;

/** A policy with the name that is derived from its parameters, such as RS-6-3-1024k (composePolicyName). */
export function withEcPolicyName(policy: Omit<ErasureCodingPolicy, 'name'>): ErasureCodingPolicy {
  const { id, codec, dataUnits, parityUnits, cellSizeBytes } = policy;
  const name = `${codec.toUpperCase()}-${dataUnits}-${parityUnits}-${cellSizeBytes / 1024}k`;
  return { id, name, codec, dataUnits, parityUnits, cellSizeBytes };
}

/** The largest cell limits the memory of a stripe in clients and datanodes (the default of dfs.namenode.ec.policies.max.cellsize). */
export const MAX_CELL_BYTES = 4 * 1024 * 1024;
