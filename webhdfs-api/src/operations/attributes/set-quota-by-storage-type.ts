import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { StorageTypeProto } from '@rfs/protocol/messages';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const setQuotaByStorageType: MetadataOperation = {
  kind: 'metadata',
  name: 'SETQUOTABYSTORAGETYPE',
  method: 'PUT',
  summary: 'Limits the bytes in a directory on one type of storage. -1 removes the limit.',
  parameters: [parameters.storageSpaceQuota, parameters.storageType],
  required: [parameters.storageType],
  reply: undefined,
  async run({ path, query, call }) {
    const storagespaceQuota = query.get(parameters.storageSpaceQuota);
    const name = (query.get(parameters.storageType) ?? '').toUpperCase();
    const storageType =
      Object.hasOwn(StorageTypeProto, name) && StorageTypeProto[name as keyof typeof StorageTypeProto];
    if (!storageType) {
      const text = `No enum constant org.apache.hadoop.fs.StorageType.${name}`;
      return failure('IllegalArgumentException', text);
    }
    const result = await call('setQuota', {
      path,
      namespaceQuota: parameters.namespaceQuota.fallback,
      storagespaceQuota,
      storageType,
    });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
