/**
 * Which package may import which, as described in `docs/architecture.md`. A package may import only the packages
 * that are listed for it. The `node` files of a daemon put it together, so they may also import its servers.
 */
export const ALLOWED_PACKAGE_IMPORTS: Readonly<Record<string, readonly string[]>> = {
  '@rfs/base': [],
  '@rfs/protocol': ['@rfs/base'],
  '@rfs/client': ['@rfs/base', '@rfs/protocol'],
  '@rfs/namenode': ['@rfs/base', '@rfs/protocol', '@rfs/client'],
  '@rfs/datanode': ['@rfs/base', '@rfs/protocol', '@rfs/client'],
  '@rfs/webhdfs': ['@rfs/base', '@rfs/protocol', '@rfs/client'],
  '@rfs/flight': ['@rfs/base', '@rfs/protocol', '@rfs/client'],
  '@rfs/kms': ['@rfs/base', '@rfs/protocol', '@rfs/client'],
  '@rfs/s3': ['@rfs/base', '@rfs/protocol', '@rfs/client'],
  '@rfs/mount': ['@rfs/base', '@rfs/protocol', '@rfs/client'],
  'rfs-hdfs-client': ['@rfs/base', '@rfs/protocol', '@rfs/client'],
  '@rfs/cli': [
    '@rfs/base',
    '@rfs/protocol',
    '@rfs/client',
    '@rfs/namenode',
    '@rfs/datanode',
    '@rfs/webhdfs',
    '@rfs/flight',
    '@rfs/kms',
    '@rfs/s3',
    '@rfs/mount',
  ],
  '@rfs/main': ['@rfs/base', '@rfs/cli'],
  '@rfs/testing': [
    '@rfs/cli',
    '@rfs/main',
    '@rfs/flight',
    '@rfs/kms',
    '@rfs/mount',
    '@rfs/s3',
    '@rfs/base',
    '@rfs/protocol',
    '@rfs/client',
    '@rfs/namenode',
    '@rfs/datanode',
    '@rfs/webhdfs',
  ],
  '@rfs/bench': [
    'rfs-hdfs-client',
    '@rfs/base',
    '@rfs/protocol',
    '@rfs/client',
    '@rfs/namenode',
    '@rfs/datanode',
    '@rfs/cli',
    '@rfs/testing',
  ],
  '@rfs/checks': [],
  '@rfs/protogen': [],
  '@rfs/release': ['@rfs/cli', '@rfs/main'],
};

/** What an optional feature may import. No feature imports another, and only the list of features imports them. */
export const FEATURE_MAY_IMPORT: readonly string[] = [
  '@rfs/base',
  '@rfs/protocol',
  '@rfs/client',
  '@rfs/namenode',
  '@rfs/cli',
];
export const FEATURE_LIST_PATH = 'tools/rfs/src/features.ts';

/** What the files that put a daemon together (`src/node`) may import in addition. */
export const COMPOSITION_ROOT_MAY_IMPORT: readonly string[] = ['@rfs/webhdfs'];

/** What a test may import in addition to what its package may import. */
export const TEST_MAY_IMPORT: readonly string[] = ['@rfs/testing', '@rfs/bench'];

/** The directories whose code uses no clock, random numbers, disk, network, promises or timers. */
export const PURE_DIRECTORIES: readonly string[] = [
  'namenode/src/consensus/raft',
  'namenode/src/namespace',
  'namenode/src/blocks',
  'namenode/src/policy-engine',
];

/** The only modules of other packages that a pure directory may import. */
export const PURE_MAY_IMPORT: readonly string[] = [
  '@rfs/base/address',
  '@rfs/base/assert',
  '@rfs/base/bytes',
  '@rfs/base/checksum',
  '@rfs/base/collections',
  '@rfs/base/config/options',
  '@rfs/base/failure',
  '@rfs/base/ids',
  '@rfs/base/loss-report',
  '@rfs/base/store',
  '@rfs/protocol/attributes',
  '@rfs/protocol/block-reports',
  '@rfs/protocol/erasure-coding',
  '@rfs/protocol/layout-versions',
  '@rfs/protocol/exceptions',
  '@rfs/protocol/messages',
  '@rfs/protocol/types',
  're2js',
];

/** The upper layers of the namenode, from the top down. `node`, `offline`, `storage` and `environment` are above them all. */
const NAMENODE_LAYERS = [
  'endpoints',
  'workers',
  'federation',
  'routing',
  'admin',
  'active',
  'datanodes',
  'clients',
  'runtime',
];
/** What each of these layers may import besides the layers below it. */
const NAMENODE_CORE = [
  'generated',
  'blocks',
  'namespace',
  'consensus/integrity',
  'consensus/peers',
  'consensus/replicator',
  'store',
];
/** What only the directories that open a namenode's files may import in addition. */
const RAFT_STORAGE = ['consensus/raft', 'consensus/journal', 'consensus/state-transfer'];

/**
 * For directories of a package: which other directories of the package each may import. A directory that is not listed may import
 * all.
 */
export const ALLOWED_DIRECTORY_IMPORTS: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(
    NAMENODE_LAYERS.map((layer, at) => [`namenode/src/${layer}`, [...NAMENODE_LAYERS.slice(at + 1), ...NAMENODE_CORE]]),
  ),
  'namenode/src/offline': ['storage', 'environment', 'federation', ...NAMENODE_CORE, ...RAFT_STORAGE],
  'namenode/src/storage': [
    'environment',
    'federation',
    'active',
    'datanodes',
    'runtime',
    ...NAMENODE_CORE,
    ...RAFT_STORAGE,
  ],
  'namenode/src/environment': ['consensus/peers', 'consensus/replicator', 'store'],
  'namenode/src/consensus/raft': ['generated', 'messages'],
  'namenode/src/policy-engine': [],
  'namenode/src/namespace': ['generated', 'messages', 'policy-engine'],
  'namenode/src/blocks': ['generated', 'messages', 'namespace'],
  'namenode/src/store': [],
  'namenode/src/consensus/journal': ['generated', 'messages', 'consensus/raft'],
  'namenode/src/consensus/replicator': ['generated', 'messages', 'consensus/raft', 'consensus/journal'],
};

/**
 * The layers inside a part, from the bottom up: its directories and files. Each may import only those before it. What is not
 * listed is on top.
 */
export const LAYER_ORDER_BY_DIRECTORY: Readonly<Record<string, readonly string[]>> = {
  'gateways/mount/src': ['fuse', 'files', 'operations'],
  'namenode/src/blocks': [
    'config.ts',
    'types.ts',
    'namenode-status.ts',
    'datanodes',
    'placement',
    'map',
    'health',
    'recovery',
    'deletion',
    'repair',
    'parity-scan',
    'redundancy',
    'reports',
    'safe-mode.ts',
    'federation',
    'queries',
  ],
  'namenode/src/namespace': [
    'refusal.ts',
    'block-events',
    'inodes',
    'rows',
    'mounts',
    'snapshots',
    'tree',
    'permissions',
    'access-policies',
    'quotas',
    'leases',
    'tokens',
    'migration-trial.ts',
    'cache-rows.ts',
    'known-storages.ts',
    'change-feed',
    'reads',
    'block-scan',
    'batch',
    'subtree-transfer',
    'commands',
    'ops',
    'log',
    'retry-cache',
  ],
};

/** Libraries that are wrapped in one place. All other code uses the wrapper. */
export const WRAPPED_LIBRARIES: Readonly<
  Record<string, { readonly homes: readonly string[]; readonly instead: string }>
> = {
  lmdb: { homes: ['namenode/src/store'], instead: 'use the store contract of @rfs/base/store' },
  re2js: {
    homes: ['namenode/src/policy-engine', 'tools/cli/src/commands/fs/glob'],
    instead: 'use @rfs/namenode/policy-engine, or GlobPattern',
  },
  pg: { homes: ['features/remote-store/src/engines'], instead: 'use a RemoteStoreEngine' },
  fastify: {
    homes: [
      'common/protocol/src/http',
      'namenode/src/endpoints',
      'datanode/src/endpoints',
      'webhdfs-api/src',
      'features',
    ],
    instead: 'add a route to an existing HTTP server',
  },
  jose: { homes: ['common/protocol/src/http'], instead: 'use @rfs/protocol/http' },
  pino: { homes: ['common/base/src/log'], instead: 'take a Logger of @rfs/base/log' },
  'prom-client': { homes: ['common/base/src/metrics'], instead: 'use @rfs/base/metrics' },
  'fast-xml-parser': {
    homes: ['common/base/src/config', 'tools/cli/src/commands/ec', 'gateways/s3/src/http'],
    instead: 'use @rfs/base/config',
  },
  '@node-rs/crc32': { homes: ['common/base/src/checksum'], instead: 'use @rfs/base/checksum' },
  '@napi-rs/blake-hash': { homes: ['common/base/src/checksum'], instead: 'use @rfs/base/checksum' },
  koffi: {
    homes: ['common/base/src/system', 'common/protocol/src/kerberos', 'bench/src/memory'],
    instead: 'use one of these',
  },
  yargs: { homes: ['tools/cli/src', 'features'], instead: 'add a subcommand to tools/cli' },
  protobufjs: {
    homes: ['tools/protogen/src', 'common/protocol/src/fuzzing'],
    instead: 'use the generated codecs of @rfs/protocol/messages',
  },
};
