import { isFailure } from '@rfs/base/failure';
import { ecCodecsReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getEcCodecs: MetadataOperation = {
  kind: 'metadata',
  name: 'GETECCODECS',
  method: 'GET',
  summary: 'The codecs for erasure coding, with the coders that implement them.',
  parameters: [],
  reply: ecCodecsReply.schema,
  async run({ call }) {
    const result = await call('getErasureCodingCodecs', {});
    if (isFailure(result)) return result;
    return jsonResponse(ecCodecsReply, new Map(result.codec.map(({ codec, coders }) => [codec, coders])));
  },
};
