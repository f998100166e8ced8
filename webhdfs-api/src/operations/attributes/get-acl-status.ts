import { isFailure } from '@rfs/base/failure';
import { aclStatusJson, aclStatusReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getAclStatus: MetadataOperation = {
  kind: 'metadata',
  name: 'GETACLSTATUS',
  method: 'GET',
  summary: 'The access control list, without the entries that the permission bits already contain.',
  parameters: [],
  reply: aclStatusReply.schema,
  async run({ path, call }) {
    const result = await call('getAclStatus', { src: path });
    return isFailure(result) ? result : jsonResponse(aclStatusReply, aclStatusJson(result.result));
  },
};
