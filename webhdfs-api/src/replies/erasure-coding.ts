import {
  type ErasureCodingPolicy,
  ecPolicyFromProto,
  REPLICATION_EC_POLICY,
  SYSTEM_EC_POLICIES,
} from '@rfs/protocol/erasure-coding';
import { type ErasureCodingPolicyProto, ErasureCodingPolicyState } from '@rfs/protocol/messages';
import {
  type JsonOf,
  jsonArray,
  jsonBoolean,
  jsonEnum,
  jsonInteger,
  jsonMap,
  jsonNullable,
  jsonObject,
  jsonString,
  withJsonRootKey,
} from './json-serializer.js';

/** What Jackson writes for Java's ErasureCodingPolicy: its own fields, and some fields of its schema a second time. */
const policy = jsonObject({
  name: jsonString,
  schema: jsonObject({
    codecName: jsonString,
    numDataUnits: jsonInteger,
    numParityUnits: jsonInteger,
    extraOptions: jsonMap(jsonString),
  }),
  cellSize: jsonInteger,
  id: jsonInteger,
  replicationPolicy: jsonBoolean,
  codecName: jsonString,
  numDataUnits: jsonInteger,
  numParityUnits: jsonInteger,
  systemPolicy: jsonBoolean,
});

/** The policy without a wrapper object, or `null` for replicated files. */
export const ecPolicyReply = jsonNullable(policy);

export const ecPoliciesReply = withJsonRootKey(
  'ErasureCodingPolicies',
  withJsonRootKey(
    'ErasureCodingPolicyInfo',
    jsonArray(jsonObject({ state: jsonEnum('DISABLED', 'ENABLED', 'REMOVED'), policy })),
  ),
);

/** The coders, by the name of their codec. */
export const ecCodecsReply = withJsonRootKey('ErasureCodingCodecs', jsonMap(jsonString));

export function ecPolicyJson(message: ErasureCodingPolicyProto): JsonOf<typeof policy> {
  const found: ErasureCodingPolicy = ecPolicyFromProto(message);
  const units = { codecName: found.codec, numDataUnits: found.dataUnits, numParityUnits: found.parityUnits };
  const options = message.schema?.options.map(({ key, value }) => [key, value] as const);
  return {
    name: found.name,
    schema: { ...units, extraOptions: new Map(options) },
    cellSize: found.cellSizeBytes,
    id: found.id,
    replicationPolicy: found === REPLICATION_EC_POLICY,
    ...units,
    systemPolicy: SYSTEM_EC_POLICIES.includes(found),
  };
}

export function ecPolicyInfoJson(message: ErasureCodingPolicyProto): JsonOf<typeof ecPoliciesReply>[number] {
  const state = message.state ?? ErasureCodingPolicyState.ENABLED;
  const names = Object.keys(ErasureCodingPolicyState) as (keyof typeof ErasureCodingPolicyState)[];
  return {
    state: names.find((name) => ErasureCodingPolicyState[name] === state) ?? 'ENABLED',
    policy: ecPolicyJson(message),
  };
}
