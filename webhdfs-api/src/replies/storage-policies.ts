import { type BlockStoragePolicyProto, StorageTypeProto, storageTypeName } from '@rfs/protocol/messages';
import { array, boolean, integer, named, oneOf, record, string } from './shape.js';

type TypeName = keyof typeof StorageTypeProto;

/** The fields of JsonUtil.toJsonMap(BlockStoragePolicy). */
interface StoragePolicyJson {
  readonly copyOnCreateFile: boolean;
  readonly creationFallbacks: readonly TypeName[];
  readonly id: number;
  readonly name: string;
  readonly replicationFallbacks: readonly TypeName[];
  readonly storageTypes: readonly TypeName[];
}

const types = array(oneOf(...(Object.keys(StorageTypeProto) as TypeName[])));

const policy = record<StoragePolicyJson>({
  copyOnCreateFile: boolean,
  creationFallbacks: types,
  id: integer,
  name: string,
  replicationFallbacks: types,
  storageTypes: types,
});

export const storagePolicyReply = named('BlockStoragePolicy', policy);
export const storagePoliciesReply = named('BlockStoragePolicies', named('BlockStoragePolicy', array(policy)));

/** The only storage policy with copyOnCreateFile set. The protobuf message does not carry that flag. */
const COPIED = 'LAZY_PERSIST';

export function storagePolicyJson(message: BlockStoragePolicyProto): StoragePolicyJson {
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
