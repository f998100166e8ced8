import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE_WITH_CHARSET, type MetadataOperation } from '../operation.js';

/** The bits of FsAction: r = 4, w = 2, x = 1. */
function bitsOf(symbols: string): number {
  return (symbols[0] === 'r' ? 4 : 0) | (symbols[1] === 'w' ? 2 : 0) | (symbols[2] === 'x' ? 1 : 0);
}

export const checkAccess: MetadataOperation = {
  kind: 'metadata',
  name: 'CHECKACCESS',
  method: 'GET',
  summary: 'Checks whether the user has the access in fsaction. If not, the request is refused.',
  parameters: [parameters.fsAction],
  required: [parameters.fsAction],
  reply: undefined,
  async run({ path, query, call }) {
    const mode = bitsOf(query.get(parameters.fsAction) ?? '') as never;
    const result = await call('checkAccess', { path, mode });
    return isFailure(result) ? result : EMPTY_RESPONSE_WITH_CHARSET;
  },
};
