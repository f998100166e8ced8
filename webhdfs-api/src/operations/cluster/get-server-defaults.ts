import { isFailure } from '@rfs/base/failure';
import { serverDefaultsJson, serverDefaultsReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getServerDefaults: MetadataOperation = {
  kind: 'metadata',
  name: 'GETSERVERDEFAULTS',
  method: 'GET',
  summary: 'The default settings for new files.',
  parameters: [],
  reply: serverDefaultsReply.schema,
  async run({ call }) {
    const result = await call('getServerDefaults', {});
    return isFailure(result) ? result : jsonResponse(serverDefaultsReply, serverDefaultsJson(result.serverDefaults));
  },
};
