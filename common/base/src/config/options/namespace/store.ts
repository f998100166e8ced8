import { defineOption, defineOptionalOption } from '../../option.js';
import { byteSizeSetting, durationSetting } from '../../option-types.js';
import { parseStoreUrl } from '../../store-url.js';

/** Where the namespace is kept, if not in the name directory. */
export const remoteStoreOptions = {
  store: defineOption({
    key: 'rfs.store',
    type: {
      expects: 'a URL like tikv://PD1,PD2,PD3/NAME or postgres://USER@HOST/DATABASE (docs/operate/stores.md)',
      parse: (url) => (url === '' || parseStoreUrl(url) ? url : undefined),
    },
    flag: 'store',
    variable: 'RFS_STORE',
    default: '',
    help:
      'The URL of a store that holds the namespace for all namenodes: postgres://USER:PASSWORD@HOST/DATABASE, or ' +
      'the experimental tikv://PD1,PD2,PD3/NAME. By default each namenode stores the namespace in its own ' +
      'directory.',
  }),
  storeTimeoutMs: defineOption({
    key: 'rfs.store.timeout',
    type: durationSetting('ms', 1),
    default: '10s',
    help: 'Timeout of each request to the remote store (rfs.store). Raise it for a distant or heavily loaded store.',
  }),
  storeCacheBytes: defineOptionalOption({
    key: 'rfs.store.cache-bytes',
    type: byteSizeSetting(),
    help:
      "Size of a namenode's cache for rows of rfs.store. A row takes about 128 bytes, and a file has three rows. " +
      'The default is an eighth of the memory limit, at most 256m. Raise it if the files in use do not fit.',
  }),
  storeBufferBytes: defineOption({
    key: 'rfs.store.buffer-bytes',
    type: byteSizeSetting(64 * 1024),
    default: '64m',
    help:
      'Size of the buffer for changes that are applied but not yet written to rfs.store. While the store is ' +
      'unavailable, changes are rejected once the buffer is half full. Raise it to tolerate longer outages of the ' +
      'store, or if long reads fail while many rows change.',
  }),
};
