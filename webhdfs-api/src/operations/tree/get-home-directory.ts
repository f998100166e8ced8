import { pathReply } from '../common-replies-and-modes.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getHomeDirectory: MetadataOperation = {
  kind: 'metadata',
  name: 'GETHOMEDIRECTORY',
  method: 'GET',
  summary: 'The home directory of the user, where relative paths start.',
  parameters: [],
  reply: pathReply.schema,
  run: async ({ user, defaults }) => jsonResponse(pathReply, `${defaults.homePrefix}/${user}`),
};
