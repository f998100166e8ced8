import { JSON_CONTENT_TYPE, jsonHeaders, sendText } from '../../http/index.js';
import { jsonInteger, jsonObject, jsonString, withJsonRootKey } from '../../replies/index.js';
import type { DataOperation } from '../operation.js';

const checksumReply = withJsonRootKey(
  'FileChecksum',
  jsonObject({ algorithm: jsonString, bytes: jsonString, length: jsonInteger }),
);

/** An MD5MD5CRC32FileChecksum has 28 bytes, but Apache prints all 32 bytes of its buffer. */
const PRINTED_BYTES = 32;

/** The same as WebHdfsHandler.onGetFileChecksum. */
export const getFileChecksum: DataOperation = {
  kind: 'data',
  name: 'GETFILECHECKSUM',
  method: 'GET',
  summary: 'The checksum of a file.',
  parameters: [],
  reply: checksumReply.schema,
  locality: 'last block',
  forwardedParameters: [],
  alwaysForwardedParameters: [],
  statuses: [200],
  async serve({ path, files, request, response }) {
    const { algorithm, bytes } = await files.fileChecksum(path);
    const hex = Buffer.from(bytes)
      .toString('hex')
      .padEnd(2 * PRINTED_BYTES, '0');
    const json = checksumReply.write({ algorithm, bytes: hex, length: bytes.length });
    sendText(response, 200, jsonHeaders(request, `${JSON_CONTENT_TYPE}; charset=utf-8`), json);
  },
};
