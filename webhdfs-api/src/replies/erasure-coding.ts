import {
  type ErasureCodingPolicy,
  policyFromMessage,
  REPLICATION_POLICY,
  SYSTEM_POLICIES,
} from '@rfs/protocol/erasure-coding';
import { type ErasureCodingPolicyProto, ErasureCodingPolicyState } from '@rfs/protocol/messages';
import { array, boolean, integer, map, named, nullable, oneOf, record, string } from './shape.js';

interface SchemaJson {
  readonly codecName: string;
  readonly numDataUnits: number;
  readonly numParityUnits: number;
  readonly extraOptions: ReadonlyMap<string, string>;
}

/** What Jackson writes for Java's ErasureCodingPolicy: its own fields, and some fields of its schema a second time. */
interface PolicyJson {
  readonly name: string;
  readonly schema: SchemaJson;
  readonly cellSize: number;
  readonly id: number;
  readonly replicationPolicy: boolean;
  readonly codecName: string;
  readonly numDataUnits: number;
  readonly numParityUnits: number;
  readonly systemPolicy: boolean;
}

const policy = record<PolicyJson>({
  name: string,
  schema: record<SchemaJson>({
    codecName: string,
    numDataUnits: integer,
    numParityUnits: integer,
    extraOptions: map(string),
  }),
  cellSize: integer,
  id: integer,
  replicationPolicy: boolean,
  codecName: string,
  numDataUnits: integer,
  numParityUnits: integer,
  systemPolicy: boolean,
});

/** The policy without a wrapper object, or `null` for replicated files. */
export const ecPolicyReply = nullable(policy);

interface PolicyInfoJson {
  readonly state: keyof typeof ErasureCodingPolicyState;
  readonly policy: PolicyJson;
}

export const ecPoliciesReply = named(
  'ErasureCodingPolicies',
  named(
    'ErasureCodingPolicyInfo',
    array(record<PolicyInfoJson>({ state: oneOf('DISABLED', 'ENABLED', 'REMOVED'), policy })),
  ),
);

/** The coders, by the name of their codec. */
export const ecCodecsReply = named('ErasureCodingCodecs', map(string));

export function ecPolicyJson(message: ErasureCodingPolicyProto): PolicyJson {
  const found: ErasureCodingPolicy = policyFromMessage(message);
  const units = { codecName: found.codec, numDataUnits: found.dataUnits, numParityUnits: found.parityUnits };
  const options = message.schema?.options.map(({ key, value }) => [key, value] as const);
  return {
    name: found.name,
    schema: { ...units, extraOptions: new Map(options) },
    cellSize: found.cellSizeBytes,
    id: found.id,
    replicationPolicy: found === REPLICATION_POLICY,
    ...units,
    systemPolicy: SYSTEM_POLICIES.includes(found),
  };
}

export function ecPolicyInfoJson(message: ErasureCodingPolicyProto): PolicyInfoJson {
  const state = message.state ?? ErasureCodingPolicyState.ENABLED;
  const names = Object.keys(ErasureCodingPolicyState) as (keyof typeof ErasureCodingPolicyState)[];
  return {
    state: names.find((name) => ErasureCodingPolicyState[name] === state) ?? 'ENABLED',
    policy: ecPolicyJson(message),
  };
}
