import { type BlockStoragePolicyProto, StorageTypeProto, storageTypeName } from '@rfs/protocol/messages';
import {
  type JsonOf,
  jsonArray,
  jsonBoolean,
  jsonEnum,
  jsonInteger,
  jsonObject,
  jsonString,
  withJsonRootKey,
} from './json-serializer.js';

type TypeName = keyof typeof StorageTypeProto;

const types = jsonArray(jsonEnum(...(Object.keys(StorageTypeProto) as TypeName[])));

/** The fields of JsonUtil.toJsonMap(BlockStoragePolicy). */
const policy = jsonObject({
  copyOnCreateFile: jsonBoolean,
  creationFallbacks: types,
  id: jsonInteger,
  name: jsonString,
  replicationFallbacks: types,
  storageTypes: types,
});

export const storagePolicyReply = withJsonRootKey('BlockStoragePolicy', policy);
export const storagePoliciesReply = withJsonRootKey(
  'BlockStoragePolicies',
  withJsonRootKey('BlockStoragePolicy', jsonArray(policy)),
);

/** The only storage policy with copyOnCreateFile set. The protobuf message does not carry that flag. */
const COPIED = 'LAZY_PERSIST';

export function storagePolicyJson(message: BlockStoragePolicyProto): JsonOf<typeof policy> {
  const named = (given: { readonly storageTypes: readonly StorageTypeProto[] } | undefined): TypeName[] =>
    (given?.storageTypes ?? []).map((type) => storageTypeName(type) as TypeName);
  return {
    copyOnCreateFile: message.name === COPIED,
    creationFallbacks: named(message.creationFallbackPolicy),
    id: message.policyId,
    name: message.name,
    replicationFallbacks: named(message.replicationFallbackPolicy),
    storageTypes: named(message.creationPolicy),
  };
}
