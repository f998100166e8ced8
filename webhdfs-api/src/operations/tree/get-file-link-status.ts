import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { fileStatusJson, fileStatusReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getFileLinkStatus: MetadataOperation = {
  kind: 'metadata',
  name: 'GETFILELINKSTATUS',
  method: 'GET',
  summary: 'The status of a file or directory. For a symbolic link, the status of the link itself.',
  parameters: [],
  reply: fileStatusReply.schema,
  async run({ path, call }) {
    const result = await call('getFileLinkInfo', { src: path });
    if (isFailure(result)) return result;
    if (result.fs === undefined) return failure('FileNotFoundException', `File does not exist: ${path}`);
    return jsonResponse(fileStatusReply, fileStatusJson(result.fs));
  },
};
