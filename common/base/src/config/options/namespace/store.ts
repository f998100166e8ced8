import { option, optional } from '../../option.js';
import { parseStoreUrl } from '../../store-url.js';
import { duration, size } from '../../types.js';

/** Where the namespace is kept, if not in the name directory. */
export const storeOptions = {
  store: option({
    key: 'rfs.store',
    type: {
      expects: 'a URL like tikv://PD1,PD2,PD3/NAME or postgres://USER@HOST/DATABASE (docs/guides/clusters/stores.md)',
      parse: (url) => (url === '' || parseStoreUrl(url) ? url : undefined),
    },
    flag: 'store',
    variable: 'RFS_STORE',
    default: '',
    help:
      'The URL of a store that holds the namespace for all namenodes: postgres://USER:PASSWORD@HOST/DATABASE, or the ' +
      'experimental tikv://PD1,PD2,PD3/NAME. By default each namenode has the namespace in its own directory.',
  }),
  storeTimeoutMs: option({
    key: 'rfs.store.timeout',
    type: duration('ms', 1),
    default: '10s',
    help: 'The deadline of each call to the store of rfs.store.',
  }),
  storeCacheBytes: optional({
    key: 'rfs.store.cache-bytes',
    type: size(),
    help: 'The memory in which a namenode caches rows of rfs.store. A row takes about 128 bytes, and a file has three. By default an eighth of the memory limit, and at most 256m.',
  }),
  storeBufferBytes: option({
    key: 'rfs.store.buffer-bytes',
    type: size(64 * 1024),
    default: '64m',
    help:
      'The memory for changes that are applied but not yet in rfs.store. While the store is away, changes are ' +
      'refused once half of it is used.',
  }),
};
